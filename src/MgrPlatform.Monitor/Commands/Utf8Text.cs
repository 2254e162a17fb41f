using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Commands;

/// <summary>Formats plain output directly as UTF-8, for commands that print a line per OSD, PG or key.</summary>
internal static class Utf8Text
{
    /// <summary>The compiler's calls to the handler have already formatted the text when this runs.</summary>
    public static void Append(this IBufferWriter<byte> output, [InterpolatedStringHandlerArgument(nameof(output))] Handler text) =>
        output.Advance(text.Length);

    /// <summary>Formats all parts of a string into one span, because requesting a span costs more than formatting a short part.</summary>
    [InterpolatedStringHandler]
    internal ref struct Handler
    {
        private const int MaxValueLength = 36; // A UUID.
        private const int MaxBytesPerChar = 3;

        private readonly IBufferWriter<byte> _output;
        private Span<byte> _span;

        public Handler(int literalLength, int formattedCount, IBufferWriter<byte> output)
        {
            _output = output;
            _span = output.GetSpan(literalLength + formattedCount);
        }

        /// <summary>The bytes in the current span that the output has not been advanced past.</summary>
        public int Length { get; private set; }

        // Inlined, so that the compiler can convert a constant string to UTF-8.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void AppendLiteral(string text)
        {
            Reserve(text.Length * MaxBytesPerChar);
            Encoding.UTF8.TryGetBytes(text, _span[Length..], out var length);
            Length += length;
        }

        public void AppendFormatted(string text) => AppendLiteral(text);

        public void AppendFormatted(long number) => AppendValue(number);

        public void AppendFormatted(Guid uuid) => AppendValue(uuid);

        public void AppendFormatted(UTime time)
        {
            Reserve(UTime.MaxTextLength);
            Length += time.Format(_span[Length..]);
        }

        public void AppendFormatted(PgId pg)
        {
            Reserve(PgId.MaxTextLength);
            Length += pg.Format(_span[Length..]);
        }

        public void AppendFormatted(EntityAddressVector addresses)
        {
            _output.Advance(Length);
            addresses.WriteText(_output);
            _span = _output.GetSpan();
            Length = 0;
        }

        private void AppendValue<T>(T value)
            where T : IUtf8SpanFormattable
        {
            Reserve(MaxValueLength);
            value.TryFormat(_span[Length..], out var length, default, CultureInfo.InvariantCulture);
            Length += length;
        }

        private void Reserve(int count)
        {
            if (count > _span.Length - Length)
            {
                _output.Advance(Length);
                _span = _output.GetSpan(count);
                Length = 0;
            }
        }
    }
}
