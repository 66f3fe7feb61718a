/* wrap.h - replaces a function for all its callers. meson.build names each for the linker. */
#ifndef SHIKIRI_TEST_SIM_WRAP_H
#define SHIKIRI_TEST_SIM_WRAP_H

#define REAL(name) real_##name

#define WRAP(type, name, ...)                                                                      \
	type real_##name(__VA_ARGS__) __asm__("__real_" #name);                                    \
	type wrap_##name(__VA_ARGS__) __asm__("__wrap_" #name);                                    \
	type wrap_##name(__VA_ARGS__)

#endif
