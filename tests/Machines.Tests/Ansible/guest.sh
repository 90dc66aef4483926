# What a machine has before ClusterPortal: the name $name and a web server. Debian's mirror is out of reach.
echo $name >/etc/hostname; hostname $name; echo 127.0.1.1 $name >>/etc/hosts
rm /etc/apt/sources.list
mkdir -p /srv/www; echo $name >/srv/www/index.html
printf '[Service]\nExecStart=/bin/busybox httpd -f -h /srv/www\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/www.service
printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/test %%H = lb2\n' >/etc/systemd/system/only-lb2.service
# Mapping all compiled code twice is too slow for user-mode Linux.
mkdir /etc/systemd/system/clusterportal-server.service.d
printf '[Service]\nEnvironment=DOTNET_EnableWriteXorExecute=0\n' >/etc/systemd/system/clusterportal-server.service.d/lab.conf
systemctl unmask --quiet systemd-logind # "shutdown" needs it
systemctl enable --quiet --now www
