using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Plugins;

/// <summary>Adds capabilities to the text of a manifest. It inserts text, so the author's comments and layout stay as they are.</summary>
internal static partial class ManifestEditor
{
    private const string Section = "capabilities";

    private static readonly JsonReaderOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Leaves out an entry that is allowed already, or that the manifest can have only with a grant for the sandbox.</summary>
    /// <returns>The new text, and the reason for each entry that would have made it invalid.</returns>
    public static (byte[] Json, List<string> Refusals) Allow(byte[] json, IEnumerable<CapabilityEntry> entries)
    {
        List<string> refusals = [];
        foreach (var entry in entries)
        {
            if (ManifestReader.Read(json).Manifest?.Capabilities.Allows(entry) != false)
            {
                continue;
            }

            var edited = Add(json, entry);
            var (manifest, problems) = ManifestReader.Read(edited);
            if ((problems.FirstOrDefault() ?? manifest!.FindSandboxConflict()) is { } problem)
            {
                refusals.Add($"{entry.Member} was not added, because the manifest would then have this error: {problem}");
            }
            else
            {
                json = edited;
            }
        }

        return (json, refusals);
    }

    /// <summary>The lines that are gone, marked with <c>-</c>, and then the new ones, marked with <c>+</c>.</summary>
    public static IEnumerable<string> Compare(byte[] before, byte[] after)
    {
        var added = Encoding.UTF8.GetString(after).ReplaceLineEndings("\n").Split('\n').ToList();
        var removed = Encoding.UTF8.GetString(before).ReplaceLineEndings("\n").Split('\n').Where(line => !added.Remove(line)).ToList();
        return removed.Select(static line => $"- {line}").Concat(added.Select(static line => $"+ {line}"));
    }

    private static byte[] Add(byte[] json, CapabilityEntry entry)
    {
        // The bytes are edited without decoding them, so that a byte order mark and comments in any code page stay unchanged.
        using var file = new StreamReader(new MemoryStream(json), new UTF8Encoding(false));
        file.Peek();
        var start = file.CurrentEncoding.Preamble.Length;
        var reader = new Utf8JsonReader(json.AsSpan(start), Lenient);
        reader.Read();
        var root = Read(ref reader, start);
        if (root.Find(Section) is not { } section)
        {
            return Append(json, root, $"\"{Section}\": {{ {entry.Member} }}");
        }

        if (section.Find(entry.Field) is not { } field)
        {
            return Append(json, section, entry.Member);
        }

        return entry.Item is null
            ? [.. json[..field.ValueStart], .. "true"u8, .. json[field.End..]]
            : Append(json, field, entry.Value);
    }

    /// <summary>Reads the field or the list item at which the reader stands.</summary>
    private static Node Read(ref Utf8JsonReader reader, int offset)
    {
        var start = offset + (int)reader.TokenStartIndex;
        string? name = null;
        if (reader.TokenType == JsonTokenType.PropertyName)
        {
            name = NameOf(ref reader);
            reader.Read();
        }

        var valueStart = offset + (int)reader.TokenStartIndex;
        List<Node> children = [];
        if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
            {
                children.Add(Read(ref reader, offset));
            }
        }

        return new Node(name, start, valueStart, offset + (int)reader.BytesConsumed, children);
    }

    // GetString throws for invalid Unicode, which the manifest's reader does not notice in a field that it ignores.
    private static string? NameOf(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.GetString();
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The new member gets a line of its own if the last one has one.</summary>
    private static byte[] Append(byte[] json, Node container, string member)
    {
        if (container.Children is not [.., var last])
        {
            return Insert(json, container.ValueStart + 1, member);
        }

        // With Latin-1, an index into the text is also one into the bytes.
        var text = Encoding.Latin1.GetString(json);
        var indent = text[(text.LastIndexOf('\n', last.Start) + 1)..last.Start];
        var rest = RestOfLine().Match(text, last.End);
        var hasComma = rest.Groups["comma"].Success;
        var endsLine = rest.Success && (hasComma || !CommaAhead().IsMatch(text, last.End));
        if (!endsLine || !string.IsNullOrWhiteSpace(indent))
        {
            return Insert(json, last.End, $", {member}");
        }

        var newline = rest.Groups["newline"];
        var extended = Insert(json, newline.Index, $"{newline.Value}{indent}{member}{(hasComma ? "," : "")}");
        return hasComma ? extended : Insert(extended, last.End, ",");
    }

    private static byte[] Insert(byte[] json, int index, string text) =>
        [.. json[..index], .. Encoding.UTF8.GetBytes(text), .. json[index..]];

    /// <summary>The comma and the comments between a member and the end of its line.</summary>
    [GeneratedRegex(@"\G(?>[ \t]+|(?<comma>,)|/\*(?s:.*?)\*/|//[^\r\n]*)*(?<newline>\r?\n)")]
    private static partial Regex RestOfLine();

    [GeneratedRegex(@"\G(?>\s+|/\*(?s:.*?)\*/|//[^\r\n]*)*,")]
    private static partial Regex CommaAhead();

    /// <summary>A field of an object or an item of a list, with its position in bytes.</summary>
    private sealed record Node(string? Name, int Start, int ValueStart, int End, List<Node> Children)
    {
        public Node? Find(string name) => Children.Find(child => child.Name == name);
    }
}
