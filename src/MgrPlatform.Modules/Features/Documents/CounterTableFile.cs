using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Runs.Runtimes;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>
/// The newest values of all counters in one file in memory (plugin-sdk/protocol, 4.6), in binary: as JSON those of a thousand OSDs are 20
/// MB. It is replaced atomically, so a reader always sees one version.
/// </summary>
internal sealed class CounterTableFile(IModuleBackend backend, DocumentFiles files)
{
    private const string FileName = "counter-table";

    private readonly Lock _lock = new();
    private readonly ArrayBufferWriter<ulong> _values = new(); // Of one daemon.

    /// <returns>Its path.</returns>
    public string Write()
    {
        lock (_lock)
        {
            using var values = new OutputBuffer(OutputBuffer.MaxOutputLength);
            var groups = backend.Daemons.Where(static daemon => daemon.Counters is IPackedCounters)
                .Select(daemon => Append(daemon, values))
                .GroupBy(static daemon => (daemon.Key.Type, daemon.Schemas))
                .Select(static group => new ServiceJson.Group(
                    group.Key.Type,
                    group.Select(static daemon => daemon.Key.Id),
                    group.Select(static daemon => daemon.At),
                    group.Select(static daemon => daemon.Time),
                    group.Key.Schemas))
                .ToList();
            var staged = files.Write(FileName, FileName + ".new", file =>
            {
                JsonSerializer.Serialize(file, groups, ServiceJson.Default.CounterGroups);
                file.WriteByte((byte)'\n');
                values.CopyTo(file);
            });
            var path = Path.ChangeExtension(staged, null);
            File.Move(staged, path, overwrite: true);
            return path;
        }
    }

    private (DaemonKey Key, int At, double Time, CounterSchema[] Schemas) Append(DaemonState daemon, OutputBuffer values)
    {
        var at = values.Length / sizeof(ulong);
        _values.ResetWrittenCount();
        var schemas = ((IPackedCounters)daemon.Counters).CopyLatest(_values, out var time);
        values.Write(MemoryMarshal.AsBytes(_values.WrittenSpan));
        return (daemon.Key, at, time, schemas);
    }
}
