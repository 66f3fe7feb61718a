#include "shikiri/base/uuid.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

#include "shikiri/base/hash.h"

void shk_uuid(char ret_text[37])
{
	uint8_t bytes[16];
	char hex[33];

	if (getentropy(bytes, sizeof bytes) != 0)
		abort();
	bytes[6] = (uint8_t)((bytes[6] & 0x0f) | 0x40);
	bytes[8] = (uint8_t)((bytes[8] & 0x3f) | 0x80);
	shk_hex(bytes, sizeof bytes, hex);
	(void)snprintf(ret_text, 37, "%.8s-%.4s-%.4s-%.4s-%.12s", hex, hex + 8, hex + 12, hex + 16,
		       hex + 20);
}
