# What a machine has before ClusterPortal: a web server. Debian's mirror is out of reach.
rm /etc/apt/sources.list
mkdir -p /srv/www; hostname >/srv/www/index.html
printf '[Service]\nExecStart=/bin/busybox httpd -f -h /srv/www\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/www.service
printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/test %%H = lb2\n' >/etc/systemd/system/only-lb2.service
systemctl unmask --quiet systemd-logind # "shutdown" needs it
systemctl enable --quiet --now www
