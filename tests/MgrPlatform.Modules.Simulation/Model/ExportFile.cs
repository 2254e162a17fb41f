using System.Text;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>Makes files for <c>module import</c>, as if another cluster had exported them.</summary>
internal static class ExportFile
{
    private const int Rows = 3;

    /// <param name="number">It is in every value, so that different files share none.</param>
    /// <param name="migratingFrom">Set for data that was exported before the end of a migration.</param>
    /// <param name="padding">The length of one more value.</param>
    public static byte[] Of(string module, int storeVersion, int number, int? migratingFrom = null, int padding = 0)
    {
        var layout = migratingFrom ?? storeVersion;
        var values = Enumerable.Range(0, Rows).Select(row => $"file.{layout}.{row}").Append($"count.{layout}")
            .ToDictionary(static key => key, _ => Encoding.UTF8.GetBytes($"{number}@file"));
        values["layout"] = Encoding.UTF8.GetBytes($"{layout}@file");
        if (padding > 0)
        {
            values["padding"] = Encoding.UTF8.GetBytes(new string('x', padding));
        }

        return new StoreExport(module, storeVersion, migratingFrom, null, values).ToBytes();
    }
}
