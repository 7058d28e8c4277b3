"""Site functions on a real service: scripts/differential function-service [SCENARIO...]"""

import argparse
import contextlib
import functools
import shutil
import signal
import sys
import tempfile
import traceback

from function_canary import canary
from function_chaos import chaos
from function_costs import large
from function_queue import failover, queue
from harness.waiting import PATIENCE_SECONDS
from row_canary import row_canary

SECONDS = 5 * PATIENCE_SECONDS
SCENARIOS = {
    "chaos": chaos, "cluster-chaos": functools.partial(chaos, servers=3), "queue": queue, "failover": failover, "canary": canary,
    "row-canary": row_canary, "large": large,
}


def give_up(*_):
    """A call waits for its sites without a limit."""
    raise TimeoutError(f"the scenario has taken {SECONDS} s")


def holds(name):
    print(f"{name}:", flush=True)
    folder = tempfile.mkdtemp(prefix="demofl-functions.")
    signal.alarm(SECONDS)
    try:
        with contextlib.chdir(folder):
            SCENARIOS[name]()
    except Exception:
        traceback.print_exc()
        print(f"  failed; the logs are in {folder}")
        return False
    shutil.rmtree(folder)
    return True


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential function-service", description="Runs site functions on real processes.")
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help=f"{', '.join(SCENARIOS)}; all by default")
    names = parser.parse_args().scenarios or list(SCENARIOS)
    if unknown := set(names) - set(SCENARIOS):
        parser.error(f"there is no scenario {', '.join(sorted(unknown))}")
    signal.signal(signal.SIGALRM, give_up)
    failed = [name for name in names if not holds(name)]
    print(f"{len(names) - len(failed)} passed, {len(failed)} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
