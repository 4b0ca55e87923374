#!/usr/bin/env bash
# Packs built programs into a tarball and a Debian package. It compiles nothing, and the programs must run on this machine.
# GZIP_LEVEL=1 packs faster. ONLY_DEBIAN=1 leaves out the tarball, and then GZIP_LEVEL=0 is possible too.
set -euo pipefail
umask 022

[[ $# -eq 2 ]] || { echo "usage: $0 PROGRAMS_FOLDER OUTPUT_FOLDER" >&2; exit 2; }
for program in earlybird earlybird-shop earlybirdctl rush stripe-sim toss-sim; do
  [[ -x $1/$program ]] || { echo "$0: there is no program $1/$program" >&2; exit 1; }
done
mkdir -p "$2"
programs=$(realpath "$1")
output=$(realpath "$2")
level=${GZIP_LEVEL:-9}
cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$("$programs/earlybird" --version | sed -n '1s/^earlybird //p')
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The settings of the services are the examples with tokens turned on. The SQLite file has an absolute path, so that
# `earlybird keys create` finds it from any folder.
write_service_settings() {
  mkdir "$work/etc"
  sed -e '/^\[auth\]$/,/^enabled/s/^enabled = false$/enabled = true/' \
    -e 's|^url = "sqlite://|&/var/lib/earlybird/|' \
    node/earlybird.example.toml >"$work/etc/earlybird.toml"
  sed 's/^# \(token_file = \)/\1/' shop/shop.example.toml >"$work/etc/shop.toml"
}

# Fills a folder that is laid out like /usr with everything that both packages have, except the programs.
stage_shared_files() {
  local prefix=$1 program
  for program in "$prefix"/bin/*; do "$program" --generate-manuals "$prefix/share"; done
  install -D -m 644 -t "$prefix/share/earlybird" node/earlybird.example.toml shop/shop.example.toml proto/openapi.json
  install -D -m 644 -t "$prefix/share/earlybird/etc" "$work"/etc/*
  install -D -m 644 -t "$prefix/share/earlybird/shop" shop/templates/* shop/texts/*
  install -D -m 644 -t "$prefix/share/earlybird/mail" node/mail/texts/*
  install -D -m 644 -t "$prefix/share/earlybird/proto/earlybird/v1" proto/earlybird/v1/*.proto
  install -D -m 644 -t "$prefix/share/earlybird/proto/google/rpc" proto/google/rpc/*.proto
  install -D -m 644 -t "$prefix/share/earlybird/venues" venues/{{arena,club,theatre,pop-hall}.json,*.toml,refunds-korea*.json}
  install -D -m 644 -t "$prefix/share/doc/earlybird" README.md CHANGELOG.md "$work"/notices/*
  install -D -m 644 -t "$prefix/share/earlybird/additions" persistence/migrations/postgres/additions/*
  cp -R --no-preserve=mode docs "$prefix/share/doc/earlybird"
  # The links of the manual and the changelog to the files above lead to their installed places.
  local link='s#\]\(((\.\./)*)' shared='#](\1../../earlybird/'
  find "$prefix/share/doc/earlybird" -name '*.md' -exec sed -E -i \
    -e "$link(proto|node|shop)/(openapi\.json|\w+\.example\.toml)$shared\4#g" \
    -e "${link}persistence/migrations/postgres/(additions)$shared\3#g" \
    -e "$link(node/)?(shop|mail)/(texts/|templates)$shared\4/#g" \
    -e "$link(proto/earlybird|venues)/$shared\3/#g" {} +
}

pack_tarball() {
  local name unit
  name=earlybird-$version-linux-$(uname -m)
  local prefix=$work/$name
  mkdir -p "$prefix/bin" "$prefix/lib/systemd/system"
  ln "$work"/stripped/* "$prefix/bin"
  stage_shared_files "$prefix"
  install -m 644 LICENSE "$prefix/share/doc/earlybird"
  for unit in earlybird earlybird-shop; do
    sed 's|=/usr/bin/|=/usr/local/bin/|' "packaging/$unit.service" >"$prefix/lib/systemd/system/$unit.service"
  done
  tar --create --sort=name --owner=0 --group=0 --numeric-owner --directory "$work" "$name" |
    gzip "-$level" >"$output/$name.tar.gz"
  echo "$output/$name.tar.gz"
}

# Prints the Debian packages of the shared libraries that these programs need. dpkg-shlibdeps expects a source package.
list_libraries() (
  mkdir -p "$work/source/debian"
  cd "$work/source"
  touch debian/control
  dpkg-shlibdeps -O "$@" | sed -n 's/^shlibs:Depends=//p'
)

pack_debian() {
  local root=$work/debian architecture libraries size
  local prefix=$root/usr
  # Debian has another program named rush. `earlybird demo` finds ours beside the target of the link /usr/bin/earlybird.
  mkdir -p "$prefix/bin" "$prefix/lib/earlybird"
  ln "$work"/stripped/{earlybird,rush} "$prefix/lib/earlybird"
  ln "$work"/stripped/{earlybird-shop,earlybirdctl,stripe-sim,toss-sim} "$prefix/bin"
  ln -s ../lib/earlybird/earlybird "$prefix/bin/earlybird"
  ln -s ../lib/earlybird/rush "$prefix/bin/earlybird-rush"
  stage_shared_files "$prefix"
  mv "$prefix"/share/zsh/{site-functions,vendor-completions}
  gzip -9n "$prefix"/share/man/man1/*
  install -m 644 packaging/debian/copyright "$prefix/share/doc/earlybird"
  sed "s/@VERSION@/$version/; s/@DATE@/$(date -R)/" packaging/debian/changelog |
    gzip -9n >"$prefix/share/doc/earlybird/changelog.gz"
  install -D -m 644 -t "$root/lib/systemd/system" packaging/{earlybird,earlybird-shop}.service
  install -D -m 644 -t "$root/etc/earlybird" "$work"/etc/*

  architecture=$(dpkg --print-architecture)
  size=$(du -sk "$root" | cut -f1)
  install -D -t "$root/DEBIAN" packaging/debian/{postinst,prerm,postrm}
  libraries=$(list_libraries "$prefix"/lib/earlybird/* "$prefix"/bin/{earlybird-shop,earlybirdctl,stripe-sim,toss-sim})
  printf '%s\n' /etc/earlybird/{earlybird,shop}.toml >"$root/DEBIAN/conffiles"
  (cd "$root" && find lib usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  sed -e "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@SIZE@/$size/; s/@LIBRARIES@/$libraries/" \
    packaging/debian/control >"$root/DEBIAN/control"
  dpkg-deb --root-owner-group -Zgzip "-z$level" --build "$root" "$output/earlybird_${version}_$architecture.deb" >/dev/null
  echo "$output/earlybird_${version}_$architecture.deb"
}

mkdir "$work/stripped"
for program in earlybird earlybird-shop earlybirdctl rush stripe-sim toss-sim; do
  strip -o "$work/stripped/$program" "$programs/$program"
  chmod 755 "$work/stripped/$program"
done
packaging/notices.py "$work/notices"
write_service_settings
[[ ${ONLY_DEBIAN:-} == 1 ]] || pack_tarball
pack_debian
