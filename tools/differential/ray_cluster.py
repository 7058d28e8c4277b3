"""A Ray cluster on this machine, for tests and measurements. Run it in a network that has only loopback."""

import contextlib
import os

# Ray otherwise looks for this machine's outer address, and reports its use to its makers.
SETTINGS = {"RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER": "0", "RAY_USAGE_STATS_ENABLED": "0", "RAY_ACCEL_ENV_VAR_OVERRIDE_ON_ZERO": "0"}
STORE_BYTES = 500_000_000

# Ray reads them when it is first imported.
os.environ.update(SETTINGS)


@contextlib.contextmanager
def cluster(nodes, path, gpus=0):
    """Gives the module ``ray``, connected to a head that computes nothing and to worker nodes of one CPU each. GPUs are only counted."""
    os.environ["PYTHONPATH"] = os.pathsep.join(path)
    import ray
    from ray.cluster_utils import Cluster

    common = {"node_ip_address": "127.0.0.1", "object_store_memory": STORE_BYTES}
    machines = Cluster(initialize_head=True, head_node_args={"num_cpus": 0, "include_dashboard": False, **common})
    try:
        for _ in range(nodes):
            machines.add_node(num_cpus=1, num_gpus=gpus, **common)
        ray.init(address=machines.address, _node_ip_address="127.0.0.1")
        yield ray
    finally:
        ray.shutdown()
        machines.shutdown()
