using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>Writes Prometheus' text format, or OpenMetrics, into a response's own buffers.</summary>
internal sealed partial class MetricWriter(PipeWriter output, bool isOpenMetrics)
{
    private const int MaxNumberLength = 32;
    private const int FlushBytes = 128 * 1024;

    private byte[] _name = [];

    /// <summary>Converts a counter's path to a metric name as Ceph does. Any other invalid character also becomes <c>_</c>.</summary>
    public static string NameOf(string path) => "ceph_" + NotInName().Replace(
        (path.EndsWith('-') ? path[..^1] + "_minus" : path).Replace("+", "_plus", StringComparison.Ordinal), "_");

    /// <summary>Encodes a set of labels once, for reuse in several metrics.</summary>
    public static byte[] Labels(params IEnumerable<(string Name, string Value)> labels) =>
        Encoding.UTF8.GetBytes($"{{{string.Join(',', labels.Select(static label => $"{label.Name}=\"{Escape(label.Value, true)}\""))}}}");

    /// <summary>Begins a metric; its samples follow.</summary>
    public void Family(string name, string type, string help)
    {
        _name = Encoding.UTF8.GetBytes(name);
        if (isOpenMetrics && type is not ("gauge" or "histogram"))
        {
            // OpenMetrics requires counter samples to end with _total. Ceph's names do not, and dashboards depend on those names.
            (name, type) = type == "counter" && name.EndsWith("_total", StringComparison.Ordinal) ? (name[..^6], type) : (name, "unknown");
        }

        Encoding.UTF8.GetBytes($"# HELP {name} {Escape(help, isOpenMetrics)}\n# TYPE {name} {type}\n", output);
    }

    /// <summary>Names the following samples, within one metric: a histogram has three names.</summary>
    public void UseName(string name) => _name = Encoding.UTF8.GetBytes(name);

    /// <summary>A metric with one sample.</summary>
    public void Family(string name, string type, string help, double value)
    {
        Family(name, type, help);
        Sample([], value);
    }

    /// <summary>Writes a metric with one sample per item.</summary>
    public void Family<T>(string name, string type, string help, IEnumerable<T> things, Func<T, (byte[] Labels, double Value)> sample)
    {
        Family(name, type, help);
        foreach (var (labels, value) in things.Select(sample))
        {
            Sample(labels, value);
        }
    }

    public void Sample<T>(ReadOnlySpan<byte> labels, T value)
        where T : struct, IUtf8SpanFormattable
    {
        var at = _name.Length + labels.Length;
        var line = output.GetSpan(at + MaxNumberLength);
        _name.CopyTo(line);
        labels.CopyTo(line[_name.Length..]);
        line[at++] = (byte)' ';
        value.TryFormat(line[at..], out var digits, default, CultureInfo.InvariantCulture);
        line[at + digits] = (byte)'\n';
        output.Advance(at + digits + 1);
    }

    /// <summary>Sends the buffered output, and waits if the client reads slowly.</summary>
    public async ValueTask SendAsync(CancellationToken cancellationToken)
    {
        if (output.UnflushedBytes > FlushBytes)
        {
            await output.FlushAsync(cancellationToken);
        }
    }

    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        output.Write(isOpenMetrics ? "# EOF\n"u8 : []);
        await output.FlushAsync(cancellationToken);
    }

    private static string Escape(string text, bool quotes)
    {
        text = text.Replace("\\", @"\\", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);
        return quotes ? text.Replace("\"", "\\\"", StringComparison.Ordinal) : text;
    }

    [GeneratedRegex("::|[^A-Za-z0-9_:]")]
    private static partial Regex NotInName();
}
