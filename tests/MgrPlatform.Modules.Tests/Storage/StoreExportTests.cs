using System.IO.Compression;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Storage;

public sealed class StoreExportTests
{
    private const string Head = """{"format": 1, "module": "m", "store_version": 1""";

    // Do not regenerate the sample: operators keep such files as backups.
    private static readonly byte[] Sample = File.ReadAllBytes(RepositoryFolder.File("tests/assets/stores/module-export-format-1.json"));

    [Fact]
    public void The_stored_sample_is_read_and_written_to_the_same_bytes_in_any_order_of_keys()
    {
        var export = StoreExport.Parse(Sample);

        Assert.Equal(("showback", 3, 2, "plain"), (export.Module, export.StoreVersion, export.MigratingFrom, export.StoredJson));
        Assert.Equal("{\"city\": \"Zürich\"}"u8.ToArray(), export.Values["Tenants/acme"]);
        Assert.Equal([0, 0xff, 0xfe, 0x80], export.Values["blob"]);
        Assert.Empty(export.Values["empty"]);
        Assert.Equal("one\r\ntwo\0\n"u8.ToArray(), export.Values["lines"]);
        Assert.Equal(Sample, (export with { Values = export.Values.Reverse().ToDictionary() }).ToBytes());
    }

    [Fact]
    public void Every_value_returns_byte_for_byte()
    {
        string[] texts = ["\uFEFFmark", "\uFFFD\uFFFF", "\U0001F600\u2028", "e\u0301", """{"base64": "AA=="}"""];
        byte[][] values =
        [
            .. texts.Select(Encoding.UTF8.GetBytes),
            [0xed, 0xa0, 0x80], // A surrogate, which UTF-8 does not allow.
            .. Enumerable.Range(0, 65536).Select(static pair => new[] { (byte)(pair >> 8), (byte)pair }),
        ];
        var export = new StoreExport("m", 1, null, null, values.Index().ToDictionary(static v => $"é \"{v.Index}", static v => v.Item));

        var read = StoreExport.Parse(export.ToBytes());

        Assert.Equal((null, null, values.Length), (read.MigratingFrom, read.StoredJson, read.Values.Count));
        Assert.All(export.Values, pair => Assert.Equal(pair.Value, read.Values[pair.Key]));
    }

    [Theory]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "\uFEFF")]
    [InlineData("utf-32", "\uFEFF")]
    public void A_file_that_was_saved_on_Windows_gives_the_same_values(string encoding, string mark)
    {
        var text = mark + Encoding.UTF8.GetString(Sample).ReplaceLineEndings("\r\n");

        Assert.Equal(Sample, StoreExport.Parse(Encoding.GetEncoding(encoding).GetBytes(text)).ToBytes());
    }

    [Fact]
    public void A_large_file_is_neither_copied_by_parsing_nor_built_in_a_growing_buffer()
    {
        const int Size = 16 << 20;
        var value = Encoding.UTF8.GetBytes(new string('x', Size / 1024));
        var export = new StoreExport("m", 1, null, null, Enumerable.Range(0, 1024).ToDictionary(static key => $"{key}", _ => value));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var file = export.ToBytes();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, Size, Size + (2 << 20));
        var read = StoreExport.Parse(file);
        file.AsSpan().Replace((byte)'x', (byte)'y');
        Assert.Equal((byte)'y', read.Values["7"][0]);
    }

    [Fact]
    public void A_compressed_file_is_read_unless_it_is_damaged_or_expands_beyond_the_limit()
    {
        var packed = Compress(Sample);
        var spaces = Compress(Encoding.UTF8.GetBytes(new string(' ', 1 << 20)));

        Assert.Equal(Sample, StoreExport.Parse(packed).ToBytes());
        AssertRefused(packed[..(packed.Length / 2)], "truncated");
        AssertRefused([.. packed[..^8], .. new byte[8]], "damaged");
        AssertRefused([.. packed, .. Enumerable.Repeat(spaces, 256).SelectMany(static part => part)], "too large");
    }

    [Fact]
    public void A_file_that_was_converted_with_the_wrong_code_page_is_refused()
    {
        AssertRefused(Encoding.Unicode.GetBytes('\uFEFF' + Encoding.Latin1.GetString(Sample)), "changed the export's non-ASCII characters");
        AssertRefused(Encoding.ASCII.GetBytes(Encoding.UTF8.GetString(Sample)), "changed the export's non-ASCII characters");
        AssertRefused(Encoding.Latin1.GetBytes(Encoding.UTF8.GetString(Sample)), "not valid UTF-8");
    }

    [Fact]
    public void Invalid_text_is_refused_after_a_byte_order_mark_and_so_is_UTF16_without_one()
    {
        var text = Encoding.UTF8.GetString(Sample);
        var wide = Encoding.Unicode.GetBytes('\uFEFF' + text);
        wide[(2 * text.IndexOf("Zürich", StringComparison.Ordinal)) + 3] = 0xd8; // Half of a surrogate pair

        AssertRefused(wide, "not valid UTF-16");
        AssertRefused([.. Encoding.UTF8.Preamble, .. Encoding.Latin1.GetBytes(text)], "not valid UTF-8");
        AssertRefused(Encoding.Unicode.GetBytes(text), "save it as UTF-8");
        AssertRefused(Encoding.BigEndianUnicode.GetBytes(text), "save it as UTF-8");
    }

    [Fact]
    public void A_file_that_is_cut_at_any_byte_is_refused_as_truncated()
    {
        var wide = Encoding.Unicode.GetBytes('\uFEFF' + Encoding.UTF8.GetString(Sample));

        Assert.All(Enumerable.Range(1, Sample.Length - 2), length => AssertRefused(Sample[..length], "truncated"));
        Assert.All(Enumerable.Range(3, wide.Length - 5), length => AssertRefused(wide[..length], "truncated"));
    }

    [Theory]
    [InlineData(" \n", "is empty")]
    [InlineData("[]", "is not an export")]
    [InlineData("{}", "has no 'format'")]
    [InlineData("""{"mgr/m/city": "<<< binary blob of length 7 >>>"}""", "output of 'config-key dump'")]
    [InlineData("""{"format": 2, "pages": []}""", "has format 2")]
    [InlineData("""{"format": 1, "module": "m", "values": {}}""", "needs 'store_version'")]
    [InlineData(Head + "}", "needs 'values'")]
    [InlineData(Head + """, "values": {}} {}""", "not valid JSON at line 1")]
    [InlineData(Head + """, "values": {}, "values": {}}""", "the field 'values' twice")]
    [InlineData(Head + """, "values": {"a": "sesame", "\u0061": ""}}""", "the key 'a' twice")]
    [InlineData(Head + """, "values": {}, "migrating_form": 1}""", "unknown field 'migrating_form'")]
    [InlineData(Head + """, "values": {}, "migrating_from": 0}""", "at least 1")]
    [InlineData(Head + """, "values": {}, "migrating_from": 1}""", "must be lower than its 'store_version' 1")]
    [InlineData(Head + """, "values": {}, "stored_json": "camel"}""", "'plain' or 'attributes'")]
    [InlineData(Head + """, "values": {"a": ["sesame"]}}""", "key 'a' must be a string")]
    [InlineData(Head + """, "values": {"a": {"base64": "sesame"}}}""", "valid base64")]
    [InlineData(Head + """, "values": {"a": "sesame\ud800"}}""", "surrogate")]
    public void A_file_that_is_not_a_complete_export_is_refused_with_the_cause(string text, string cause) =>
        AssertRefused(Encoding.UTF8.GetBytes(text), cause);

    private static byte[] Compress(byte[] file)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(file);
        }

        return packed.ToArray();
    }

    private static void AssertRefused(byte[] file, string cause)
    {
        var refusal = Assert.Throws<CommandException>(() => StoreExport.Parse(file));

        Assert.Equal(Errno.Invalid, refusal.Errno);
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", refusal.Message, StringComparison.Ordinal);
    }
}
