# The machine's file system and the images. No registry is contacted: Debian's packages stand in for the base images.
version=$(sed -n 's/^appVersion: //p' "$root/deploy/kubernetes/Chart.yaml")
program_libraries=(/lib/x86_64-linux-gnu/lib{dl.so.2,pthread.so.0,rt.so.1,stdc++.so.6,ssl.so.3})

builder() { buildah --root "$cache/storage" --runroot "$cache/storage/run" --storage-driver vfs "$@"; }

# debian FOLDER VARIANT PACKAGES
debian() {
  [ ! -d "$cache/$1" ] || [ "$(cat "$cache/$1.packages")" != "$3" ] || return 0
  rm -rf --one-file-system "$cache/partial" "${cache:?}/$1"
  mmdebstrap --variant="$2" --dpkgopt=force-unsafe-io --include="$3" bookworm "$cache/partial"
  mv "$cache/partial" "$cache/$1"
  echo "$3" >"$cache/$1.packages"
}

build_debian() {
  local system=systemd,systemd-sysv,udev,dbus,linux-image-cloud-amd64,openssh-server,iproute2,libssl3,libstdc++6
  local code=bubblewrap,python3-numpy,python3-grpcio,python3-protobuf
  debian debian minbase $system,iptables,containerd,runc,containernetworking-plugins,$code
}

# stand_in NAME PROGRAM_OR_PATH...: an image with these files of this machine, and the libraries that they load.
stand_in() {
  local folder=$work/$1 file container
  mkdir -p "$folder/usr/bin" "$folder/etc"
  mkdir -m 1777 "$folder/tmp"
  printf '%s\n' root:x:0:0::/tmp: app:x:1654:1654::/home/app: >"$folder/etc/passwd"
  ln -s usr/bin "$folder/bin"
  for file in "${@:2}"; do
    if [[ $file = /* ]]; then
      tar -ch -C / "${file#/}" | tar -x -C "$folder"
    else
      file=$(type -P "$file")
      cp -L "$file" "$folder/usr/bin"
    fi
    { find "$file" \( -path "$file" -o -name '*.so' \) -exec ldd {} + | grep -o '\s/lib\S*' || true; } |
      sort -u | xargs -r cp -L --parents -t "$folder"
  done
  container=$(builder from scratch)
  builder add "$container" "$folder" /
  builder config --env PATH=/usr/local/bin:/usr/bin:/dotnet "$container"
  [ "$1" != pause ] || builder config --cmd 'sleep infinity' "$container"
  [ "$1" != study ] || builder config --env DOTNET_EnableWriteXorExecute=0 "$container"
  builder commit --rm "$container" "localhost/$1"
}

# save IMAGE NAME: an archive for the machine, where the image has that name.
save() {
  rm -f "$cache/images/$1.tar"
  builder push "localhost/$1" "docker-archive:$cache/images/$1.tar:$2"
}

build_stand_ins() {
  note "runtime image: Debian's glibc, libstdc++ and OpenSSL, without a shell; SDK image: those, Bash and this machine's SDK"
  [ ! -f "$cache/images/chaos.tar" ] || return 0
  mkdir -p "$cache/images"
  stand_in runtime "${program_libraries[@]}"
  stand_in sdk "${program_libraries[@]}" sh bash env dirname grep mktemp rm cat du mkdir chmod
  stand_in pause sleep
  stand_in chaos sh curl jq kubectl
  save pause localhost/pause:1
  save chaos "docker.io/$(sed -n 's/^ *image: //p' "$root/deploy/kubernetes/overlays/local/chaos.yaml")"
}

build_image() {
  local source packages container
  cd "$root"
  source=$(git ls-files -zco --exclude-standard src protos deploy/{container,systemd} scripts/{compiling,lib,publish} Directory.* |
    xargs -0 cat | sha256sum)
  if [ -f "$cache/source" ] && { $cached || [ "$source" = "$(cat "$cache/source")" ]; }; then
    note "the image is that of an earlier run"
    return
  fi

  # The build has no network, and finds its packages in this machine's cache.
  dotnet restore src/Apps/DemoFl.Cli -p:SingleFileRuntime=linux-x64 -p:Configuration=Release
  packages=$(dotnet nuget locals global-packages --list | cut -d' ' -f2-)
  cat >"$work/Containerfile" <<TEXT
FROM localhost/sdk
ENV HOME=/tmp DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_TieredPGO=0 NUGET_PACKAGES=/packages RestoreSources=/packages NuGetAudit=false
TEXT
  builder build -t localhost/offline-sdk -f "$work/Containerfile" "$work/"
  export cache
  export -f builder
  unshare --net --mount-proc --pid --kill-child bash -c 'builder "$@"' - build --isolation chroot --format docker --pull-never \
    --build-arg SDK_IMAGE=localhost/offline-sdk --build-arg RUNTIME_IMAGE=localhost/runtime \
    -v "$(dirname "$(realpath "$(command -v dotnet)")"):/dotnet:ro" -v "$packages:/packages:ro" \
    --ignorefile deploy/container/Containerfile.dockerignore -f deploy/container/Containerfile -t localhost/demofl .
  save demofl "docker.io/library/demofl:$version"
  container=$(builder from localhost/demofl)
  install -D "$(builder mount "$container")/usr/local/bin/demofl" "$cache/program/demofl"
  builder rm "$container"
  builder rmi --prune
  echo "$source" >"$cache/source"
}
