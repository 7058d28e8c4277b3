"""The model of a generated year: who is a member, who runs, and which jobs exist. It knows nothing of the product's files."""

from dataclasses import dataclass, field


@dataclass
class Job:
    name: str
    sites: list
    state: str = "stalled"


@dataclass
class Model:
    servers: list
    sites: list
    people: list
    down: set = field(default_factory=set)
    jobs: dict = field(default_factory=dict)
    last_number: int = 0
    roster_version: int = 1
    has_replaced_server: bool = False
    named_tokens: dict = field(default_factory=dict)
    # Each revoked token, and a copy of the folder of each revoked key, with its holder's name.
    revoked_tokens: dict = field(default_factory=dict)
    revoked_keys: dict = field(default_factory=dict)
    # The end of each server's installed certificate, in Unix seconds.
    expiry: dict = field(default_factory=dict)

    @property
    def members(self):
        return self.servers + self.sites + self.people

    @property
    def is_cluster(self):
        return len(self.servers) > 1

    @property
    def serving(self):
        return [name for name in self.servers if name not in self.down]

    @property
    def online(self):
        return [name for name in self.sites if name not in self.down]

    def numbers(self, *states):
        return [number for number, job in self.jobs.items() if job.state in states]

    def submit(self, job):
        self.last_number += 1
        self.jobs[self.last_number] = job
        return self.last_number

    def rewind(self, jobs, last_number):
        """The servers have lost their folders. No backup has the named tokens."""
        self.jobs = jobs
        self.last_number = last_number
        self.revoked_tokens |= {token: name for name, token in self.named_tokens.items()}
        self.named_tokens = {}

    def awaited(self, number):
        return [name for name in self.jobs[number].sites if name not in self.online]

    def run_jobs(self):
        for number in self.numbers("stalled"):
            if not self.awaited(number):
                self.jobs[number].state = "succeeded"
