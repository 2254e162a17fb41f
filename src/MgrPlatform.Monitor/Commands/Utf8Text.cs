using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Commands;

/// <summary>Formats plain output directly as UTF-8, for commands that print a line per OSD, PG or key.</summary>
internal static class Utf8Text
{
    /// <summary>The body is empty, because the compiler's calls to the handler have already written the text.</summary>
    public static void Append(this IBufferWriter<byte> output, [InterpolatedStringHandlerArgument(nameof(output))] Handler text)
    {
    }

    [InterpolatedStringHandler]
    internal readonly struct Handler
    {
        private const int MaxValueLength = 36; // The length of a UUID.

        private readonly IBufferWriter<byte> _output;

        public Handler(int literalLength, int formattedCount, IBufferWriter<byte> output) => _output = output;

        public void AppendLiteral(string text) =>
            _output.Advance(Encoding.UTF8.GetBytes(text, _output.GetSpan(Encoding.UTF8.GetMaxByteCount(text.Length))));

        public void AppendFormatted(string text) => AppendLiteral(text);

        public void AppendFormatted(long number) => AppendValue(number);

        public void AppendFormatted(Guid uuid) => AppendValue(uuid);

        public void AppendFormatted(UTime time) => _output.Advance(time.Format(_output.GetSpan(UTime.MaxTextLength)));

        public void AppendFormatted(PgId pg) => _output.Advance(pg.Format(_output.GetSpan(PgId.MaxTextLength)));

        public void AppendFormatted(EntityAddressVector addresses) => addresses.WriteText(_output);

        private void AppendValue<T>(T value)
            where T : IUtf8SpanFormattable
        {
            value.TryFormat(_output.GetSpan(MaxValueLength), out var length, default, CultureInfo.InvariantCulture);
            _output.Advance(length);
        }
    }
}
