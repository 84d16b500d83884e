<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>org.rondo.Rondo</id>
  <name>Rondo</name>
  <summary>A desktop lab for distributed machine learning</summary>
  <metadata_license>CC0-1.0</metadata_license>
  <project_license>GPL-3.0-or-later</project_license>
  <description>
    <p>Choose how workers share what they learn, press Run, and watch loss, bytes on every link and the timeline of
    each worker live, beside what theory predicts. Every run is real: real gradients, real messages.</p>
  </description>
  <launchable type="desktop-id">rondo.desktop</launchable>
  <categories><category>Education</category><category>Science</category></categories>
  <releases>
    <release version="0.2.0" date="2026-12-25"/>
    <release version="0.1.0" date="2026-12-24"/>
  </releases>
  <content_rating type="oars-1.1"/>
</component>
