"""Steps of the servers' operators."""

import copy
import shutil

from harness.waiting import eventually, expect
from year_checks import check_revoked_tokens, find_coordinator
from year_members import DAY
from year_steps import step


def is_whole(federation):
    return federation.model.serving == federation.model.servers


def is_whole_cluster(federation):
    return federation.model.is_cluster and is_whole(federation)


def start_in_turn(federation, names, *options):
    for name in names:
        federation.start(name, server_options=options)
        eventually(lambda: federation.processes[name].fetch("/healthz"))
        check_revoked_tokens(federation.model, federation.processes[name])


def list_new_server(federation):
    name = federation.unique("server")
    federation.request("server", name)
    federation.model.servers.append(name)
    return name


@step(when=is_whole, weight=2)
def crash_server(federation, random):
    """A member of a cluster stays down during the next steps."""
    name = random.choice([eventually(lambda: find_coordinator(federation)), *federation.model.servers])
    federation.stop(name)
    if not federation.model.is_cluster:
        federation.start(name)


@step(when=lambda federation: not is_whole(federation), weight=6)
def start_server(federation, random):
    start_in_turn(federation, set(federation.model.servers) - set(federation.model.serving))


@step()
def remove_person_during_outage(federation, random):
    model = federation.model
    federation.stop(*model.servers, gracefully=random.random() < 0.5)
    leaver = model.people.pop()
    newcomer = federation.unique("person")
    model.people.append(newcomer)
    federation.request("person", newcomer)
    federation.write_members()
    federation.refused("again when a server is up", *federation.issue_command)
    start_in_turn(federation, random.sample(model.servers, len(model.servers)))
    federation.change_members()
    model.revoked_tokens[federation.token(leaver)] = leaver
    federation.install(newcomer)


@step(when=is_whole_cluster)
def lose_disk(federation, random):
    name = random.choice(federation.model.servers)
    federation.stop(name)
    shutil.rmtree(federation.folder / name / "run")
    start_in_turn(federation, [name])


@step(when=lambda federation: federation.model.is_cluster, weight=3)
def replace_server(federation, random):
    model = federation.model
    old = random.choice([name for name in model.servers if name in model.down] or model.servers)
    model.servers.remove(old)
    model.has_replaced_server = True
    new = list_new_server(federation)
    federation.change_members()
    federation.install(new, *model.people)
    federation.start(new)
    if old in federation.processes:
        eventually(lambda: expect(f"the exit code of the removed {old}", federation.processes[old].code, 0))
    federation.stop(old)


@step(when=is_whole)
def replace_server_key(federation, random):
    name = random.choice(federation.model.servers)
    federation.secret(name, ".key").unlink()
    federation.secret(name, "-tls.key").unlink()
    federation.request("server", name)
    federation.change_members()
    federation.install(name)
    federation.stop(name, gracefully=True)
    if federation.model.is_cluster:
        federation.model.has_replaced_server = True
        shutil.rmtree(federation.folder / name / "run")
    federation.start(name)


@step(when=lambda federation: not federation.model.is_cluster and federation.model.roster_version > 6)
def grow_to_cluster(federation, random):
    model = federation.model
    list_new_server(federation)
    list_new_server(federation)
    federation.change_members()
    federation.install(*model.servers, *model.people)
    federation.stop(*model.servers, gracefully=True)
    start_in_turn(federation, random.sample(model.servers, 3))


@step(when=lambda federation: federation.model.jobs, weight=2)
def back_up(federation, random):
    file = federation.folder / "copies" / f"{federation.unique('backup')}.tar"
    federation.run("backup", "create", federation.folder / random.choice(federation.model.serving) / "run", file)
    federation.run("backup", "verify", file)
    federation.backups.append((file, copy.deepcopy(federation.model)))


@step(when=lambda federation: federation.backups)
def restore(federation, random):
    model = federation.model
    file, then = random.choice(federation.backups)
    restored = random.choice(model.servers)
    command = "backup", "restore", file, federation.folder / restored / "run"
    federation.stop(*model.servers)
    federation.refused("is not an empty folder", *command)
    for name in model.servers:
        shutil.rmtree(federation.folder / name / "run")
    federation.run(*command)
    federation.install(restored)
    model.rewind(copy.deepcopy(then.jobs), then.last_number)
    start_in_turn(federation, random.sample(model.servers, len(model.servers)))


@step()
def wipe(federation, random):
    """Sets all servers up anew, with their keys and empty folders."""
    model = federation.model
    federation.stop(*model.servers)
    for name in model.servers:
        shutil.rmtree(federation.folder / name / "run")
    federation.install(*model.servers)
    model.rewind(jobs={}, last_number=0)
    # Empty servers whose list has changed would wait for the earlier cluster.
    options = ["--begin-with-majority"] if model.has_replaced_server else []
    start_in_turn(federation, random.sample(model.servers, len(model.servers)), *options)


@step(when=lambda federation: federation.calendar.is_installed and not federation.calendar.has_advanced, weight=3)
def let_certificates_expire(federation, random):
    """The operators ignore the warning, in half of the draws until the CA has expired too."""
    model = federation.model
    calendar = federation.calendar
    first = min(model.serving, key=model.expiry.get)
    calendar.advance(model.expiry[first] - calendar.now() - DAY)
    warning = f"certificate of {first if model.is_cluster else 'the server'} expires"
    eventually(lambda: expect(f"`status` warns of {first}", warning in " ".join(federation.ask("status")[0]["warnings"]), True))
    outlives_ca = random.random() < 0.5
    calendar.advance((5 * 365 if outlives_ca else 100) * DAY)
    for name in model.serving:
        eventually(lambda: expect(f"readiness of the expired {name}", federation.processes[name].fetch("/readyz")[0], 503))
    eventually(lambda: expect("`status` fails", federation.attempt("status", federation.profile()).code != 0, True))
    federation.refused("expired", "job", "list", federation.profile())
    if model.roster_version == 1:
        federation.issue()
    else:
        federation.refused("install the servers' kits", *federation.issue_command)
        federation.note_issue()
    federation.install(*(model.members if outlives_ca else model.servers))
    if outlives_ca:
        # A copy with an expired CA certificate cannot ask the servers for their roster.
        federation.office_copies.clear()
