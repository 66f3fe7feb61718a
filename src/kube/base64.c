#include "base64.h"

#include <nettle/base64.h>

static size_t count_without_breaks(struct shk_sv text)
{
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++)
		n += text.data[i] != '\n' && text.data[i] != '\r';
	return n;
}

/* nettle also skips blanks and takes a third "=". Both make the text longer than it should be. */
bool base64_decode(struct shk_sv text, struct shk_buf *out)
{
	struct base64_decode_ctx decoder;
	size_t len = BASE64_DECODE_LENGTH(text.len);
	bool is_valid;

	shk_buf_reserve(out, len);
	base64_decode_init(&decoder);
	is_valid = base64_decode_update(&decoder, &len, (uint8_t *)&out->data[out->len], text.len,
					text.data) &&
		   base64_decode_final(&decoder) &&
		   count_without_breaks(text) == BASE64_ENCODE_RAW_LENGTH(len);
	if (is_valid)
		out->len += len;
	out->data[out->len] = '\0';
	return is_valid;
}
