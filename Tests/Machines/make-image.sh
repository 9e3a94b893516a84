#!/usr/bin/env bash
# Makes a guest's disk, kernel and initrd. Example: Tests/Machines/make-image.sh FOLDER MIRROR
#
# debootstrap mounts file systems, so scripts/test machines runs this in namespaces of its own.
set -euo pipefail
folder="$1" mirror="$2"
root="$folder/root"
packages=systemd-sysv,udev,dbus,iproute2,ifupdown,nftables,chrony,curl,ca-certificates,kmod
packages+=,e2fsprogs,initramfs-tools,linux-image-cloud-amd64,qemu-guest-agent,openssh-server

mkdir --parents "$root/etc/initramfs-tools/conf.d"
trap 'rm --recursive --force --one-file-system "$root"' EXIT
echo MODULES=list >"$root/etc/initramfs-tools/conf.d/modules"
debootstrap --variant=minbase --include="$packages" bookworm "$root" "$mirror"
cd "$root"

printf '%s\n' virtio_pci virtio_blk ext4 >etc/initramfs-tools/modules
printf '%s\n' virtio_net virtio_console virtio_rng >etc/modules-load.d/virtio.conf
chroot . update-initramfs -u
echo '/dev/vda / ext4 defaults 0 1' >etc/fstab
printf '%s\n' 'server 10.0.0.254 iburst minpoll 2 maxpoll 2' 'makestep 1 -1' >etc/chrony/chrony.conf
echo guest >etc/hostname
echo '127.0.0.1 localhost guest' >etc/hosts
truncate --size 0 etc/apt/sources.list etc/resolv.conf etc/machine-id
find var/lib/apt/lists var/cache/apt -type f -delete

# All guests have the same keys, so root on each may log in to the others.
install --directory --mode 700 root/.ssh
chroot . ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
cp root/.ssh/{id_ed25519.pub,authorized_keys}
echo "10.0.0.* $(<etc/ssh/ssh_host_ed25519_key.pub)" >etc/ssh/ssh_known_hosts
# The default exchange of keys takes seconds in an emulator.
echo KexAlgorithms curve25519-sha256 >etc/ssh/ssh_config.d/emulator.conf

# The table under "Firewall" in deployment.md, and SSH.
cat >etc/nftables.conf <<'END'
table inet firewall {
    chain input {
        type filter hook input priority 0; policy drop;
        iifname lo accept
        ct state established,related accept
        tcp dport { 22, 8081 } accept
        ip saddr 10.0.0.1-10.0.0.3 tcp dport { 7081, 9081 } accept
    }
}
END

# The agent's own unit waits for udev.
cat >etc/systemd/system/agent.service <<'END'
[Service]
ExecStart=qemu-ga --path /dev/vport2p1 --statedir /run
Restart=always
[Install]
WantedBy=multi-user.target
END
chroot . systemctl enable agent nftables
# In an emulator, these would take most of a boot's time.
chroot . systemctl mask systemd-udevd{,-control.socket,-kernel.socket} systemd-udev-trigger \
    ifupdown-pre systemd-logind getty.target serial-getty@ttyS0 timers.target e2scrub_reap

cp boot/vmlinuz-* ../vmlinuz
cp boot/initrd.img-* ../initrd
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 -d . ../disk.raw 8G
