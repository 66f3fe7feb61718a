"""Random device selectors about the devices in slices.json. Most are well typed, and some are damaged."""
import random

GPU, CAPACITY = "device.attributes['gpu.nvidia.com']", "device.capacity['gpu.nvidia.com']"
NAMES = {"string": ["productName", "type", "profile", "uuid", "odd", "absent"], "int": ["index", "big", "absent"],
         "bool": ["ecc", "absent"], "semver": ["cudaComputeCapability", "driverVersion", "absent"]}
LITERALS = {
    "bool": ["true", "false", "device.allowMultipleAllocations"],
    "int": ["0", "1", "2", "-1", "7", "010", "0x1F", "9223372036854775807", "-9223372036854775807"],
    "string": ["'gpu'", '"mig"', "''", "'H100'", "'NVIDIA '", "' 12'", "'-3'", "'+4'", "'3g.40gb'", "'9.0.0'", "'80Gi'",
               r"'a\'\\'", r"r'\d'", "'é'", r"'\n'", "'true'", "device.driver"],
    "quantity": [f"quantity('{text}')" for text in (
        "80Gi 81559Mi 85520809984 40448Mi 39.5Gi 79.6Gi 1 0 4 500m 0.5 1500m 1e3 1k 1E -1 80GB 8Ei 100001Gi 1n .5 5. +1"
    ).split()] + [f"{CAPACITY}.memory", f"{CAPACITY}['shares']", f"{CAPACITY}.?memory.orValue(quantity('0'))"],
    "semver": [f"semver('{text}'{flag})" for flag in ("", ", true", ", false") for text in (
        "9.0.0 8.9.0 580.126.20 9.0 9 v9.0.0 09.0.0 9.0.0-rc1 9.0.0+b 9. 9..0 9.0.0.0 9.0x 1.2.3 x").split()],
}
RULES = {
    "bool": ["{bool} && {bool}", "{bool} || {bool}", "!({bool})", "({bool})", "{bool} == {bool}", "{bool} < {bool}",
             "{string} == {string}", "{string} != {string}", "{string} >= {string}", "{int} == {int}", "{int} < {int}",
             "{int} <= {int}", "{int} > {int}", "{semver} == {semver}", "{semver} != {semver}", "{quantity} == {quantity}",
             "{string} in [{string}, {string}]", "{int} in [1, 7,]", "{string} in ['gpu', 'H100']", "{int} in []",
             "{semver} in [{semver}]", "{quantity} in [{quantity}, {quantity}]", "{bool} in [true]", "{string} in {map}",
             "{string} in device.attributes", "'gpu.nvidia.com' in device.capacity", "has({map}.{name})",
             f"has({CAPACITY}.shares)", "{optional}.hasValue()", "{string}.contains({string})",
             "{string}.startsWith({string})", "{string}.endsWith({string})", "{string}.matches({pattern})",
             "matches({string}, {pattern})", f"{GPU}.productName.matches({{pattern}})",
             "{quantity}.isGreaterThan({quantity})", "{quantity}.isLessThan({quantity})",
             "{semver}.isGreaterThan({semver})", "{semver}.isLessThan({semver})", "{quantity} >= {quantity}",
             "[{string}, 'L40S'].exists(s, {string}.contains(s))", "[1, {int}].all(i, i < {int} || {bool})",
             "cel.bind(g, {map}, g.{name} == {string} || {bool})", "cel.bind(o, {optional}, o.orValue({int}) == {int})",
             "cel.bind(device, {int}, {bool})", "isSemver({string})", "{int} > 1.5"],
    "int": ["{int} + {int}", "{int} - {int}", "{int} * {int}", "{int} / {int}", "{int} % {int}", "-{int}", "({int})",
            "size({string})", "{string}.size()", "{string}.indexOf({string})", "int({string})", "int({int})",
            "{quantity}.compareTo({quantity})", "{semver}.compareTo({semver})", "{semver}.major()", "{semver}.minor()",
            "{semver}.patch()", "{quantity}.asInteger()"],
    "string": ["({string} + {string})", "{string}.lowerAscii()", "{string}.upperAscii()", "{string}.trim()",
               "{string}.substring({int})", "{string}.substring({int}, {int})", "string({int})", "string({bool})",
               "string({string})"],
    "quantity": ["quantity({string})"],
    "semver": ["semver({string})", "semver({string}, {bool})"],
}
ANY_TYPE = ["({bool} ? {same} : {same})", "{optional}.orValue({same})", "{optional}.value()", "cel.bind(v, {same}, v)"]
MAPS = [GPU] * 5 + ["device.attributes[device.driver]", "device.attributes['resource.kubernetes.io']",
                    "device.attributes.other", "device.attributes[{string}]"]
OPTIONALS = ["{map}.?{name}", "{map}[?'{name}']", "device.attributes[?'gpu.nvidia.com'].{name}", "{map}[?{string}]"]
ATOMS = ["H100", "NVIDIA", "a", "g", "0", " ", ".", r"\d", r"\w", r"\s", r"\W", r"\.", r"\-", "[0-9]", "[^a-z]", "[A-H\\d-]",
         "(H|L)", "(?:00)", "(?i:h)", "(0*)", "(|x)"]
JOINTS = [""] * 12 + ["*", "+", "?", "*?", "{2}", "{1,}", "{0,3}", "|", "^", "$", r"\b", r"\B"]
ODD = ["{,3}", "{03}", "{3,1}", "++", "(?=H)", r"\1", r"\Z", r"\z", r"\h", "[[:digit:]]", "[]a]", "(", ")", "]", "}", "(?i)",
       r"\pL", r"[\d-z]", "[z-a]", "(?P<n>a)", "(a{40}){40}", r"[\b]"]


class Grammar(dict):
    """Fills the placeholders of a rule."""

    def __init__(self, rng, depth, same):
        super().__init__()
        self.rng, self.depth, self.same = rng, depth, same

    def __missing__(self, kind):
        rng = self.rng
        if kind == "name":
            return rng.choice([*NAMES.get(self.same, []), *rng.choice(list(NAMES.values())), "numaNode"])
        if kind == "pattern":
            parts = [rng.choice(ODD if rng.random() < 0.05 else ATOMS) + rng.choice(JOINTS) for _ in range(rng.randint(0, 4))]
            return "r'" + rng.choice(["", "", "^", "(?i)"]) + "".join(parts) + "'"
        if kind in ("map", "optional"):
            return rng.choice(MAPS if kind == "map" else OPTIONALS).format_map(self)
        return value(rng, self.same if kind == "same" else kind, self.depth - 1)


def value(rng, kind, depth):
    if rng.random() < 0.02:
        kind = rng.choice(list(RULES))
    if depth > 0 and rng.random() < (0.9 if kind == "bool" else 0.4):
        return rng.choice(ANY_TYPE if rng.random() < 0.15 else RULES[kind]).format_map(Grammar(rng, depth, kind))
    if kind in NAMES and rng.random() < 0.5:
        return f"{GPU}.{rng.choice(NAMES[kind if rng.random() < 0.8 else rng.choice(list(NAMES))])}"
    return rng.choice(LITERALS[kind])


def damage(rng, text):
    at = rng.randrange(len(text))
    return text[:at] + rng.choice(["", " ", "\n", "// c\n", *"!-.,?()[]'u1_", " in "]) + text[at + rng.randint(0, 1):]


def expressions(n, seed=1):
    rng = random.Random(seed)
    texts = [value(rng, "bool", rng.randint(1, 3)) for _ in range(n)]
    return [damage(rng, text) if rng.random() < 0.1 else text for text in texts]
