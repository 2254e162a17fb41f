using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Tests.Pg;

internal static class EncodedReports
{
    public static PgReportResult Ingest(this PgMap map, int osd, MPGStats report) =>
        map.Ingest(osd, MessageCodec.EncodeFront(report), MPGStats.KindOf.Version);
}
