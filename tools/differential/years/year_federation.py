"""A federation made from kits, with a folder for each machine, and the commands that its operators type."""

import collections
import contextlib
import itertools
import json
import shlex
import shutil
import time

import year_code
from harness.processes import Ports, read_events
from harness.waiting import PATIENCE_SECONDS, NotYet, require
from year_members import DATA, DAY, Member
from year_model import Job

# A refusal "at once" may include one wait for an election, which takes a client 15 s.
REFUSAL_SECONDS = 25
ADMINISTRATOR = "ada"
TRAINING = ["model=softmax", f"data={DATA}", "rounds=2"]
JOB = ["election-window=0ms", "gather-deadline=0s"]


class Federation(contextlib.ExitStack):
    """Servers and sites are real processes. Commands that end by themselves run in the command host."""

    def __init__(self, folder, host, calendar, model):
        super().__init__()
        self.folder = folder
        self.host = host
        self.calendar = calendar
        self.model = model
        self.office = folder / "office"
        self.ports = collections.defaultdict(self.enter_context(Ports()).reserve)
        self.processes = {}
        self.installed_kits = collections.defaultdict(list)
        self.backups = []
        self.office_copies = []
        self.certificate_days = 365
        self._issued_expiry = None
        self.accepts_code = False
        self._serial = itertools.count(1)
        for name in ("office", "logs", "copies"):
            (folder / name).mkdir()

    def found(self):
        for kind, names in (("server", self.model.servers), ("site", self.model.sites), ("person", self.model.people)):
            for name in names:
                self.request(kind, name)
        self.write_members()
        self.issue()
        self.install(*self.model.members)
        self.start(*self.model.servers, *self.model.sites)

    def unique(self, prefix):
        return f"{prefix}-{next(self._serial):03}"

    def copy(self, path):
        copy = self.folder / "copies" / self.unique(path.stem)
        return shutil.copytree(path, copy) if path.is_dir() else shutil.copy(path, copy)

    def attempt(self, *arguments):
        done = self.host.run(*arguments)
        with open(self.folder / "logs" / "commands", "a") as log:
            print(time.strftime("%T"), "$", *arguments, "->", done.code, file=log)
            print(*done.events, *done.errors, sep="\n", file=log)
        return done

    def run(self, *arguments):
        done = self.attempt(*arguments)
        require(done.code == 0, f"`{arguments[0]} {arguments[1]}` exits with {done.code}: {done.errors}")
        return done

    def refused(self, advice, *arguments):
        """Runs a command that cannot work. The caller then follows the advice."""
        began = time.monotonic()
        done = self.attempt(*arguments)
        command = f"`{arguments[0]} {arguments[1]}`"
        require(done.code != 0, f"{command} is not refused: {done.events}")
        require(advice in " ".join(done.errors), f"{command} does not advise '{advice}': {done.errors}")
        require(time.monotonic() - began < REFUSAL_SECONDS, f"{command} is refused only after {time.monotonic() - began:.0f} s")

    def profile(self, person=ADMINISTRATOR):
        return f"--profile={person}@year"

    def ask(self, *arguments):
        """The JSON lines of a command that only reads, and so may be repeated."""
        # A busy machine can miss the five seconds of a command's first call. The status is also asked of servers that do not coordinate.
        patience = [f"--wait-for-server={PATIENCE_SECONDS}s"] if arguments[0] == "job" else []
        done = self.attempt(*arguments, *patience, self.profile(), "--json")
        if done.code != 0:
            raise NotYet(f"`{arguments[0]}` exits with {done.code}: {done.errors}")
        return [json.loads(line) for line in done.events]

    def secret(self, name, suffix):
        return self.folder / name / "keys" / f"{name}{suffix}"

    def token(self, person):
        return self.secret(person, ".token").read_text().strip()

    def job_log(self, server, number):
        return read_events(self.folder / server / "run" / "jobs" / f"{number:04}" / "events.jsonl")

    def request(self, kind, name):
        self.run("kit", "request", kind, name, "--folder", self.folder / name)
        self.send_request(name)

    def send_request(self, name):
        shutil.copy(self.folder / name / f"{name}.request", self.office)

    def write_members(self):
        servers = {
            name: {"host": "127.0.0.1", "port": self.ports[name, "grpc"], "cluster-port": self.ports[name, "peers"]}
            for name in self.model.servers
        }
        people = {name: "administrator" if name == ADMINISTRATOR else "analyst" for name in self.model.people}
        members = {"name": "year", "servers": servers, "sites": self.model.sites, "people": people}
        (self.office / "federation.yaml").write_text(json.dumps(members, indent=2))

    @property
    def issue_command(self):
        return "kit", "issue", self.office / "federation.yaml", f"--days={self.certificate_days}"

    def note_issue(self):
        self._issued_expiry = self.calendar.now() + self.certificate_days * DAY

    def issue(self, *options):
        done = self.run(*self.issue_command, "--json", *options)
        self.note_issue()
        version = json.loads("".join(done.events))["version"]
        require(version == self.model.roster_version, f"`kit issue` signs version {version}, expected {self.model.roster_version}")

    def change_members(self):
        self.write_members()
        self.model.roster_version += 1
        self.issue()

    def install(self, *names):
        for name in names:
            kit = self.office / "kits" / f"{name}.kit"
            self.run("kit", "install", kit, "--folder", self.folder / name)
            if name in self.model.servers:
                self.model.expiry[name] = self._issued_expiry
            self.installed_kits[name].append((self.copy(kit), self.model.roster_version, self.model.expiry.get(name, 0)))

    def node_command(self, folder, port):
        return "node", "--config", folder / "node.yaml", f"--data={DATA}", "--threads=1", "--train-unasked", f"--metrics-port={port}"

    def start(self, *names, server_options=()):
        for name in names:
            port = self.ports[name, "http"]
            if name in self.model.servers:
                self.launch(name, "server", "--config", self.folder / name / "server.yaml", f"--http-port={port}", *server_options)
            else:
                code_options = year_code.offer_dataset(self.folder / name) if self.accepts_code else []
                self.launch(name, *self.node_command(self.folder / name, port), *code_options)
            self.model.down.discard(name)

    def launch(self, name, *arguments):
        command = [*shlex.split(self.host.program), *arguments]
        self.processes[name] = Member(name, command, self.ports[name, "http"], self.folder / "logs" / self.unique(name))
        self.callback(self.processes[name].kill)

    def stop(self, *names, gracefully=False):
        for name in names:
            member = self.processes.pop(name, None)
            if member and gracefully:
                member.stop()
            elif member:
                member.kill()
            self.model.down.add(name)

    def submit(self, person, sites, *settings, task=TRAINING):
        job = Job(self.unique("job"), sites)
        keys = [*task, *JOB, f"sites={','.join(sites)}", *settings]
        done = self.run("job", "submit", self.profile(person), "--json", f"--name={job.name}", *[f"--set={key}" for key in keys])
        number = json.loads(done.events[0])["number"]
        expected = self.model.submit(job)
        require(number == expected, f"the new job has number {number}, expected {expected}")
        return number
