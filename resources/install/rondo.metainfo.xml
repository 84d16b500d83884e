<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>org.rondo.Rondo</id>
  <name>Rondo</name>
  <summary>A desktop lab for distributed machine learning</summary>
  <metadata_license>CC0-1.0</metadata_license>
  <project_license>GPL-3.0-or-later</project_license>
  <description>
    <p>Rondo trains neural networks with data, pipeline and tensor parallelism or federated learning, on real or simulated
    workers. It shows the loss, the traffic on each link and each worker's timeline live, next to what theory predicts.</p>
    <p>It also covers gradient compression, Byzantine-robust aggregation, differential privacy, secure aggregation,
    quantisation and inference serving.</p>
  </description>
  <launchable type="desktop-id">rondo.desktop</launchable>
  <categories><category>Education</category><category>Science</category></categories>
  <releases>
    <release version="0.10.0" date="2027-01-10"/>
    <release version="0.9.0" date="2027-01-09"/>
    <release version="0.8.0" date="2027-01-05"/>
    <release version="0.7.0" date="2027-01-04"/>
    <release version="0.6.0" date="2027-01-02"/>
    <release version="0.5.0" date="2027-01-01"/>
    <release version="0.4.0" date="2026-12-30"/>
    <release version="0.3.0" date="2026-12-28"/>
    <release version="0.2.0" date="2026-12-25"/>
    <release version="0.1.0" date="2026-12-24"/>
  </releases>
  <content_rating type="oars-1.1"/>
</component>
