#include <QTest>
#include <QXmlStreamReader>

#include "engine/exports/run_export.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/test_main.h"

namespace tst_svg_title {

using namespace rondo;

class tst_svg_title : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void longName_isWrappedInsteadOfCut() {
        for (const QString& name :
             {QString("A parameter server with one slow link ").repeated(3).trimmed(), QString(90, u'Ω')}) {
            RunStarted started;
            started.spec = toText(RunSpec{.name = name.toStdString()});
            const auto picture = svgExport({});
            picture->take(started);
            picture->finish();
            QStringList lines;
            for (QXmlStreamReader xml(QByteArray::fromStdString(picture->takeBytes())); !xml.atEnd();)
                if (xml.readNext() == QXmlStreamReader::StartElement &&
                    xml.attributes().value("font-size") == u"18")
                    lines << xml.readElementText();
            QCOMPARE(lines.join(""), name);
            for (const QString& line : lines) QVERIFY(line.size() <= 44);
        }
    }
};

RONDO_TEST(tst_svg_title)

}  // namespace tst_svg_title

#include "tst_svg_title.moc"
