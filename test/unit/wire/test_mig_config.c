/* test_mig_config.c - mig-parted files. */
#include "wire.h"

#include "shikiri/wire/mig_config.h"

#define CONFIGS(text) "{version: v1, mig-configs: " text "}"
#define ENTRY(text)   CONFIGS("{x: [{" text "}]}")
#define ENABLED       "devices: all, mig-enabled: true"
#define VALID                                                                                      \
	CONFIGS("{whole: [{devices: all, mig-enabled: false, device-filter: \"\"}], "              \
		"mixed: [{devices: [0, 63], mig-enabled: true, "                                   \
		"device-filter: [\"0x233010DE:0X16c110de\"], "                                     \
		"mig-devices: {1g.10gb+me: 1, 2g.20gb: 0}}]}")
#define CONFIG_MAP(text) "{kind: ConfigMap, data: {a: 1, b: text, config.yaml: '" text "'}}"

static void reads_a_file_a_config_map_or_a_list(void **)
{
	const char *rows[] = {"---\n" VALID, "---\n" CONFIG_MAP(VALID),
			      "kind: List\nitems: [{kind: Pod}, " CONFIG_MAP(VALID) "]"};
	struct shk_arena arena;
	struct shk_error err;

	shk_arena_init(&arena, 4096);
	for (size_t i = 0; i < N(rows); i++) {
		struct shk_mig_files files = {0};

		expect_ok(shk_mig_configs_decode(shk_sv(rows[i]), &arena, &files, &err), &err,
			  rows[i]);
		const struct shk_mig_configs configs = files.items[0];
		const struct shk_mig_entry *mixed = configs.items[0].entries;

		assert_int_equal(configs.n, 2);
		assert_int_equal(mixed->gpus, UINT64_C(0x8000000000000001));
		assert_int_equal(mixed->filters[0].device, 0x233010DE);
		assert_int_equal(mixed->filters[0].subsystem, 0x16C110DE);
		assert_int_equal(mixed->profiles.n, 1);
		assert_string_equal(mixed->profiles.items[0].resource, "1g.10gb.me");
		assert_int_equal(configs.items[1].entries[0].gpus, UINT64_MAX);
		assert_int_equal(configs.items[1].entries[0].n_filters, 0);
	}
	shk_arena_fini(&arena);
}

static void rejects_invalid_files(void **)
{
	const char *rows[][2] = {
	    {"kind: Pod", "no mig-configs"},
	    {"{version: v2, mig-configs: {}}", "must be v1"},
	    {VALID "\n---\n" VALID, "more than one"},
	    {CONFIG_MAP("mig-configs: ["), "not valid YAML"},
	    {CONFIGS("{}"), "layouts"},
	    {CONFIGS("{a b: []}"), "label value"},
	    {CONFIGS("{'': []}"), "label value"},
	    {ENTRY(ENABLED), "needs mig-devices"},
	    {ENTRY("devices: all, mig-enabled: false, mig-devices: {1g.5gb: 1}"),
	     "needs mig-enabled"},
	    {ENTRY("devices: some, mig-enabled: false"), "GPU indexes"},
	    {ENTRY("devices: [64], mig-enabled: false"), "63"},
	    {ENTRY(ENABLED ", mig-devices: []"), "not an object"},
	    {ENTRY(ENABLED ", mig-devices: {big: 1}"), "not a MIG profile"},
	    {ENTRY(ENABLED ", mig-devices: {1g.5gb: 65}"), "64"},
	    {ENTRY(ENABLED ", device-filter: 1"), "PCI ID"},
	    {ENTRY(ENABLED ", device-filter: H100"), "PCI ID"},
	    {ENTRY(ENABLED ", device-filter: '0'"), "PCI ID"},
	    {ENTRY(ENABLED ", device-filter: '0x2330'"), "PCI ID"},
	    {ENTRY(ENABLED ", device-filter: '0x233010DE0'"), "PCI ID"},
	};
	struct shk_arena arena;
	struct shk_error err;

	shk_arena_init(&arena, 4096);
	for (size_t i = 0; i < N(rows); i++) {
		const char *text = shk_arena_printf(&arena, "---\n%s", rows[i][0]);
		struct shk_mig_files files = {0};

		assert_int_equal(shk_mig_configs_decode(shk_sv(text), &arena, &files, &err),
				 SHK_E_INPUT);
		if (!strstr(err.text, rows[i][1]))
			fail_msg("%s: %s", text, err.text);
	}
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(reads_a_file_a_config_map_or_a_list),
	    cmocka_unit_test(rejects_invalid_files),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
