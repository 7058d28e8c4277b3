# A kit's server and site under systemd, as an ordinary user, and then the shipped units.
check_systemd() {
  step units_start "systemd: a kit's server binds port 443, and a site connects" boot
  step units_job "systemd: a job finishes, with a site on SQLite in WAL mode in a read-only folder" units_start
  step units_restart "systemd: both restart after a kill" units_start
  step units_stop "systemd: both stop in time during a job" units_job
  step units_shipped "systemd: the shipped units start without a time server, on port 443" boot
}

property() { vm systemctl show --value -p "$2" "demofl-$1"; }
is_site_ready() { curl -fsS -m 10 http://$guest:9464/readyz; }

units_start() {
  local name
  found units s1=$guest:443
  python3 - <<'PYTHON'
import csv, sqlite3
names, *rows = csv.reader(open("trial/north.csv"))
database = sqlite3.connect("north.db")
database.executescript(f"PRAGMA journal_mode=WAL; CREATE TABLE patients {tuple(names)}")
database.executemany(f"INSERT INTO patients VALUES ({','.join('?' * len(names))})", rows)
database.commit()
database.close()
PYTHON
  printf '%s\n' '-- connection: Data Source=/srv/north.db' 'SELECT * FROM patients' >north/data.sql
  send /srv north.db
  vm useradd -m owner
  send /home/owner s1 north
  vm chown -R owner: /home/owner
  for name in s1 north; do vm "cd /home/owner/$name && runuser -u owner demofl kit install $name.kit"; done
  vm "sed -i -e s/data.csv/data.sql/ -e 's/^# train-unasked/train-unasked/' -e '\$a metrics-port: 0.0.0.0:9464' /home/owner/north/node.yaml"
  # Outside its unit, the server must name the missing capability.
  prints CAP_NET_BIND_SERVICE vm '! runuser -u owner -- demofl server --config /home/owner/s1/server.yaml 2>&1'
  vm 'cp /home/owner/*/*.service /etc/systemd/system && systemctl enable --now demofl-s1 demofl-north'
  await demofl job list
  await is_site_ready
}

units_job() {
  cd units
  start_site east
  start_site south
  run_job short --set rounds=2
}

units_restart() {
  local name
  vm systemctl kill --signal=KILL demofl-s1 demofl-north
  for name in s1 north; do await prints '^1$' property $name NRestarts; done
  await demofl job list
  await is_site_ready
}

units_stop() {
  local name start
  cd units
  start_site east
  start_site south
  await submit long --set rounds=100000
  await has_round 2
  for name in s1 north; do
    vm systemctl is-active demofl-$name
    start=$SECONDS
    vm systemctl stop demofl-$name
    note "$name stopped in $((SECONDS - start)) s"
    prints '^success$' property $name Result
  done
}

units_shipped() {
  vm systemctl stop demofl-s1 demofl-north || true
  mkdir shipped && cd shipped
  demofl keys ca --name shipped --out ca
  demofl keys server --host $guest --ca ca --out etc
  demofl keys node --name alice --ca ca --out node
  set_clock
  cp ca/ca.crt etc
  echo DEMOFL_OPTIONS=--port=443 >etc/server.env
  printf '%s\n' DEMOFL_SERVER=https://$guest DEMOFL_DATA=generated:train=50,test=10 DEMOFL_OPTIONS=--metrics-port=0.0.0.0:9464 \
    >etc/node-alice.env
  send /etc/demofl -C etc .
  send /var/lib/demofl-node -C node .
  send /root -C "$root" deploy/systemd
  vm 'install -D /usr/local/bin/demofl release/linux-x64/demofl'
  manual 'deploy/systemd/*.service' | sed '/^systemd-sysusers/a chown -R demofl: /etc/demofl /var/lib/demofl-node' | vm bash -ex
  prints '^timeout$' vm systemctl show --value -p Result systemd-time-wait-sync
  await is_site_ready
  vm systemctl stop demofl-server demofl-node@alice
}
