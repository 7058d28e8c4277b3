"""One sale with default settings, through the real commands and the API of the members' pages."""

import json
import time
import urllib.error
import urllib.request

import pandas as pd

from harness.command_host import PATIENCE_SECONDS
from table_generator import write_csv

PRICE = 5


class Refusal(Exception):
    """The market has sold no model, and has said why."""


class TooFewOwners(Refusal):
    """The sale cannot begin. `absent` has the reasons of the sites that cannot agree, and `notices` are the buyer's."""

    def __init__(self, message, absent, notices):
        super().__init__(message)
        self.absent = absent
        self.notices = notices


class Member:
    """A signed-in user of a member's pages."""

    def __init__(self, listening):
        self._address = listening["address"].rstrip("/")
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())
        self.call("people", {"name": "ana", "password": "only for a drawn sale", "code": listening["code"]})
        self.until(lambda state: state["me"]["money"] and not state["me"]["problem"])

    def call(self, path, body=None):
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        request = urllib.request.Request(f"{self._address}/api/{path}", data, {"Content-Type": "application/json"})
        try:
            with self._opener.open(request, timeout=PATIENCE_SECONDS) as answer:
                return json.load(answer) if answer.headers.get_content_type() == "application/json" else answer.read()
        except urllib.error.HTTPError as error:
            reason = json.load(error)["error"] if error.headers.get_content_type() == "application/json" else error.read().decode()
            raise Refusal(f"{error.code} {reason}") from None

    def until(self, holds):
        end = time.monotonic() + PATIENCE_SECONDS
        state = self.call("state")
        while not holds(state):
            if time.monotonic() > end:
                raise TimeoutError(state)
            time.sleep(0.3)  # The state changes with every step, and reading it takes time from training.
            state = self.call(f"state?after={state['version']}")
        return state

    def share(self, path):
        """Shares every column that the preview offers. Returns the preview."""
        draft = self.call(f"tables/drafts?file={path.name}", path.read_bytes())["draft"]
        preview = self.call(f"tables/drafts/{draft}/preview", {"name": "rows"})
        rules = {"leastPay": 0, "purposes": [], "buyers": [], "asksAlways": True}
        self.call("tables", {"draft": draft, "name": "rows", "columns": preview["chosen"], "rules": rules})
        return preview


class SaleRun:
    """`order` is the buyer's view of the finished sale, and `previews` are the owners' views of their uploads, by site.

    The buyer starts without the sites that cannot agree, and `absent` has their reasons.
    """

    def __init__(self, host, table, folder):
        self._host = host
        self._folder = folder
        self._commands = []
        self.absent = {}
        folder.mkdir(parents=True)
        try:
            market = self._start("serve", "market", "--rate-limit=100000")["address"]
            names = ["buyer", *(f"site-{site}" for site in range(len(table.sites)))]
            buyer, *owners = (Member(self._start("join", name, f"--market={market}")) for name in names)
            files = [write_csv(rows, folder / f"site-{site}.csv") for site, rows in enumerate(table.sites)]
            self.previews = [owner.share(file) for owner, file in zip(owners, files)]
            self.order = self._buy(buyer, owners, table)
            (folder / "model.safetensors").write_bytes(buyer.call(f"orders/{self.order['id']}/model.safetensors"))
        finally:
            # The host's commands read their input in turn, so all inputs end before any command is awaited.
            for command in self._commands:
                command.end_input()
            for command in self._commands:
                command.wait()

    @property
    def owners(self):
        """Each participating site's role and pay."""
        return sorted(self.order["owners"], key=lambda owner: owner["name"])

    def predict(self, frame):
        data = write_csv(frame, self._folder / "new.csv")
        out = self._folder / "predictions.csv"
        done = self._host.run("model", "predict", self._folder / "model.safetensors", f"--data={data}", "--all", f"--out={out}")
        if done.code:
            raise Refusal(" ".join(done.errors))
        return pd.read_csv(out, float_precision="round_trip")["predicted"].to_numpy(float)

    def _start(self, verb, name, *options):
        common = [f"--name={name}", f"--folder={self._folder / name}", "--port=0", "--json", "--exit-with-input"]
        command = self._host.start("market", verb, *common, *options)
        self._commands.append(command)
        if not command.wait(lambda: command.events).events:
            raise Refusal(" ".join(command.errors))
        return json.loads(command.events[0])

    def _buy(self, buyer, owners, table):
        wish = {"title": "drawn", "purpose": "research", "target": table.target, "columns": table.inputs, "money": PRICE}
        sale = buyer.call("orders", {**wish, "owners": len(owners)})["id"]
        for site, owner in enumerate(owners):
            owner.until(lambda state: state["requests"])
            try:
                owner.call(f"requests/{sale}/yes", b"")
            except Refusal as refusal:
                self.absent[site] = str(refusal)
        if self.absent:
            waiting = buyer.until(lambda state: [order["agreed"] for order in state["orders"]] == [len(owners) - len(self.absent)])
            try:
                buyer.call(f"orders/{sale}/begin", b"")
            except Refusal as refusal:
                raise TooFewOwners(str(refusal), self.absent, waiting["orders"][0]["status"]["notices"]) from None
        order, = buyer.until(lambda state: any(order["hasModel"] or order["reason"] for order in state["orders"]))["orders"]
        if not order["hasModel"]:
            raise Refusal(order["reason"])
        return order
