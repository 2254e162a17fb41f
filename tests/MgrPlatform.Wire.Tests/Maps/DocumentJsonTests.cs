using System.Buffers;
using System.Text.Json;
using MgrPlatform.Wire.Maps;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class DocumentJsonTests
{
    [Theory]
    [InlineData(1, "1.0", "1")]
    [InlineData(-20, "-20.0", "-20")]
    [InlineData(0.25, "0.25", "0.25")]
    [InlineData(1e300, "1E+300", "1E+300")]
    [InlineData(double.NaN, "0.0", "0")]
    public void Only_a_document_gives_a_whole_real_number_a_fraction(double value, string inDocument, string inCommand)
    {
        var (document, command) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());

        DocumentJson.Write(document, Write);
        using (var json = new Utf8JsonWriter(command))
        {
            Write(json);
        }

        Assert.Equal($"[{inDocument},{inDocument}]", System.Text.Encoding.UTF8.GetString(document.WrittenSpan));
        Assert.Equal($"[{inCommand},{inCommand}]", System.Text.Encoding.UTF8.GetString(command.WrittenSpan));

        void Write(Utf8JsonWriter json)
        {
            json.WriteStartArray();
            json.WriteRealValue(value);
            json.WriteRealValue(value);
            json.WriteEndArray();
        }
    }
}
