#!/usr/bin/env python3
"""cppcheck over the product's sources, as a build directory compiles them.

    run_cppcheck.py BUILD-DIR
"""
import re
import sys
from pathlib import Path

import analysis
import lint

OPTIONS = ["--enable=warning,style,performance,portability", "--inline-suppr", "--quiet",
           "--error-exitcode=1", "--suppress=missingIncludeSystem", "--std=c23",
           "--template={file}:{line}: {severity}: {message} [{id}]"]
# Callbacks can't choose their parameters' types; NULL is the documented end of an argument list;
# buffers stand first in their function; and that ret_ parameters are written exactly on SHK_OK is
# beyond cppcheck (clang-tidy's analyzer follows it).
# The two checks of pointers that could be const find no faults. knownConditionTrueFalse reports each
# "return refuse(...)" whose function always returns the same.
NOT_FOR_US = ["constParameterCallback", "constParameterPointer", "constVariablePointer",
              "knownConditionTrueFalse", "legacyUninitvar", "uninitStructMember",
              "unmatchedSuppression", "varFuncNullUB", "variableScope"]


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit("usage: run_cppcheck.py BUILD-DIR")
    options = [*OPTIONS, *(f"--suppress={name}" for name in NOT_FOR_US)]
    # cppcheck knows the libraries without their headers, and gives up on a file that includes half of glibc's.
    commands = [{**command, "command": re.sub(r" -I/usr/include\S*", "", command["command"])}
                for command in lint.product(Path(sys.argv[1]))]
    return analysis.run(lint.tool("cppcheck"), [Path(__file__)], commands,
                        lambda database, _: [f"--project={database}", *options])


if __name__ == "__main__":
    sys.exit(main())
