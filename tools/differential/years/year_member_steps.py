"""Steps of the organiser, the sites and the people."""

import shutil

from harness.waiting import eventually, expect, require
from year_checks import expect_refusal
from year_members import DAY
from year_steps import step


def removed_sites(federation):
    return sorted(set(federation.model.revoked_keys.values()) - set(federation.model.sites))


def earlier_kits(federation):
    """The kits of an earlier roster than the installed one, or with a certificate that ends sooner."""
    found = []
    for name in federation.model.members:
        *earlier, (_, version, expiry) = federation.installed_kits[name]
        found += [(name, kit) for kit, its_version, its_expiry in earlier if its_version < version or its_expiry < expiry - DAY]
    return found


def revoke_key(federation, name):
    """Publishes a change that revokes a site's key. Its node must notice while it runs."""
    federation.change_members()
    if name in federation.processes:
        eventually(lambda: expect_refusal(name, federation.processes[name].fetch("/readyz")))
    federation.stop(name)


@step(when=lambda federation: len(federation.model.sites) < 5, weight=2)
def add_site(federation, random):
    name = federation.unique("site")
    federation.request("site", name)
    federation.model.sites.append(name)
    federation.change_members()
    federation.install(name)
    federation.start(name)


@step(when=lambda federation: len(federation.model.sites) > 3, weight=3)
def remove_site(federation, random):
    name = random.choice(federation.model.sites)
    federation.model.revoked_keys[federation.copy(federation.folder / name)] = name
    federation.model.sites.remove(name)
    revoke_key(federation, name)


@step(when=removed_sites)
def readmit_site(federation, random):
    model = federation.model
    name = random.choice(removed_sites(federation))
    del model.revoked_keys[[folder for folder, holder in model.revoked_keys.items() if holder == name][-1]]
    model.sites.append(name)
    federation.send_request(name)
    federation.change_members()
    federation.install(name)
    federation.start(name)


@step()
def replace_site_key(federation, random):
    name = random.choice(federation.model.sites)
    federation.model.revoked_keys[federation.copy(federation.folder / name)] = name
    federation.secret(name, ".key").unlink()
    federation.request("site", name)
    revoke_key(federation, name)
    federation.install(name)
    federation.start(name)


@step(when=lambda federation: len(federation.model.online) > 2)
def stop_site(federation, random):
    federation.stop(random.choice(federation.model.online), gracefully=random.random() < 0.5)


@step(when=lambda federation: federation.model.online != federation.model.sites, weight=4)
def start_sites(federation, random):
    model = federation.model
    for name in sorted(set(model.sites) - set(model.online)):
        federation.start(name)


@step(weight=2)
def replace_token(federation, random):
    name = random.choice(federation.model.people)
    federation.model.revoked_tokens[federation.token(name)] = name
    federation.secret(name, ".token").unlink()
    federation.request("person", name)
    federation.change_members()
    federation.install(name)


@step()
def replace_person(federation, random):
    leaver = federation.model.people.pop()
    newcomer = federation.unique("person")
    federation.model.revoked_tokens[federation.token(leaver)] = leaver
    federation.model.people.append(newcomer)
    federation.request("person", newcomer)
    federation.change_members()
    federation.install(newcomer)
    federation.refused("expired or revoked", "job", "list", federation.profile(leaver))


@step()
def rotate_named_token(federation, random):
    model = federation.model
    file = federation.folder / "copies" / federation.unique("token")
    create = "token", "create", "guest", "--role=viewer", f"--out={file}", federation.profile()
    if "guest" in model.named_tokens:
        federation.refused("Revoke it first", *create)
        federation.run("token", "revoke", "guest", federation.profile())
        token = model.named_tokens["guest"]
        # A follower learns of a commit with the next heartbeat.
        for name in model.serving:
            eventually(lambda: expect(f"a revoked token at {name}", federation.processes[name].fetch("/results.json", token)[0], 401))
        model.revoked_tokens[token] = "guest"
    federation.run(*create)
    model.named_tokens["guest"] = file.read_text().strip()


@step(weight=2)
def renew_certificates(federation, random):
    """The new ones last longer, so that the metrics tell them from the old."""
    federation.certificate_days += 2
    federation.issue()
    federation.install(*federation.model.servers)


@step()
def renew_ca(federation, random):
    """Only some members install their kits, so both CA certificates stay in use."""
    federation.issue("--renew-ca")
    federation.install(*random.sample(federation.model.members, len(federation.model.members) // 2))


@step(when=earlier_kits, weight=3)
def install_earlier_kit(federation, random):
    for name, kit in earlier_kits(federation):
        folder = federation.folder / name
        before = {file: file.read_bytes() for file in folder.iterdir() if file.is_file()}
        federation.refused("the organiser", "kit", "install", kit, "--folder", folder)
        require(all(file.read_bytes() == content for file, content in before.items()), f"an earlier kit has changed the files of {name}")
    federation.install(random.choice(earlier_kits(federation))[0])


def members_in(office, names):
    return {name: (office / f"{name}.request").read_text() for name in names}


@step()
def back_up_organiser(federation, random):
    federation.office_copies.append((federation.copy(federation.office), federation.model.members))


@step(when=lambda federation: federation.office_copies, weight=2)
def issue_from_earlier_copy(federation, random):
    model = federation.model
    copy, members = random.choice(federation.office_copies)
    then = members_in(copy, members)
    now = members_in(federation.office, model.members)
    shutil.rmtree(federation.office)
    shutil.copytree(copy, federation.office)
    # A copy that knows none of the running servers has nobody to compare with.
    if then != now and set(then) & set(model.serving):
        federation.refused("Update the federation file and the requests", *federation.issue_command)
    federation.write_members()
    for name in model.members:
        federation.send_request(name)
    # The roster has no TLS keys, so one that the copy has not certified counts as a change.
    if any(name in then and then[name] != now[name] for name in model.servers):
        model.roster_version += 1
    federation.issue()
