using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace MgrPlatform.Cli.Apply;

/// <summary>
/// A key of a YAML or JSON file with its value. A scalar stays the text that was written, so <c>1.10</c> and <c>no</c> keep their meaning.
/// No message repeats a value, because it may be a password.
/// </summary>
/// <param name="Text">Null unless the value is a scalar other than null.</param>
/// <param name="Members">Null unless the value is a mapping.</param>
internal sealed partial record FileNode(string Key, long Line, string? Text = null, IReadOnlyList<FileNode>? Members = null)
{
    private const int MaxDepth = 4;

    /// <exception cref="ApplyException">The text is not one document of mappings and scalars.</exception>
    public static FileNode Parse(string text)
    {
        var scanner = new Scanner(new StringReader(text));
        var parser = new Parser(scanner);
        try
        {
            parser.Consume<StreamStart>();
            if (!parser.TryConsume<DocumentStart>(out _))
            {
                throw new ApplyException(1, "the file is empty; it needs 'format' and 'modules'");
            }

            var root = ReadValue(parser, new FileNode("the file", 1), [], depth: 0);
            if (root.Members is null)
            {
                throw new ApplyException(1, "expected the keys 'format' and 'modules'; a comment begins with '#'");
            }

            parser.Consume<DocumentEnd>();
            return parser.TryConsume<DocumentStart>(out var next)
                ? throw new ApplyException(next.Start.Line, "a second document begins here; list all modules in one")
                : root;
        }
        catch (YamlException error)
        {
            // For a tab, YamlDotNet reports the line in which the mapping begins.
            var isTab = error.Message.Contains("tab as indentation", StringComparison.Ordinal);
            var hint = text.Contains('\u00A0', StringComparison.Ordinal) ? " The file contains a non-breaking space." : "";
            throw new ApplyException((isTab ? scanner.CurrentPosition : error.End).Line, $"invalid YAML or JSON: {error.Message}{hint}");
        }
        catch (ArgumentOutOfRangeException)
        {
            // YamlDotNet's own check misses an escape whose number overflows, such as \UFFFFFFFF.
            throw new ApplyException(scanner.CurrentPosition.Line, "invalid YAML or JSON: an escape is not a Unicode character");
        }
        catch (InvalidOperationException)
        {
            // YamlDotNet throws this for some brackets that are not closed.
            throw new ApplyException(scanner.CurrentPosition.Line, "invalid YAML or JSON; check the brackets before this line");
        }
    }

    public FileNode? Find(string key) => Members?.FirstOrDefault(member => member.Key == key);

    /// <summary>Accepts the words of YAML 1.1, as Ansible does.</summary>
    public bool? AsBoolean() => Text?.ToLowerInvariant() switch
    {
        "true" or "yes" or "on" => true,
        "false" or "no" or "off" => false,
        _ => null,
    };

    private static FileNode ReadValue(Parser parser, FileNode key, Dictionary<AnchorName, FileNode> anchors, int depth)
    {
        if (parser.TryConsume<AnchorAlias>(out var alias))
        {
            return anchors.TryGetValue(alias.Value, out var known)
                ? key with { Text = known.Text, Members = known.Members }
                : throw new ApplyException(key.Line, $"{key.Key} refers to an unknown anchor; quote a value that begins with '*'");
        }

        var start = parser.Consume<NodeEvent>();
        var node = start switch
        {
            { Tag.IsEmpty: false } =>
                throw new ApplyException(key.Line, $"{key.Key} has a YAML tag, which is not supported; quote a value that begins with '!'"),
            Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" or "Null" or "NULL" } => key,
            Scalar scalar => key with { Text = scalar.Value },
            _ when depth >= MaxDepth => throw new ApplyException(key.Line, $"{key.Key} must be one value; put JSON or a list in quotes"),
            MappingStart => key with { Members = ReadMembers(parser, anchors, depth + 1) },
            _ => throw new ApplyException(key.Line, $"{key.Key} cannot be a list; write 'NAME:' without a dash"),
        };
        if (!start.Anchor.IsEmpty)
        {
            anchors[start.Anchor] = node;
        }

        return node;
    }

    private static List<FileNode> ReadMembers(Parser parser, Dictionary<AnchorName, FileNode> anchors, int depth)
    {
        OrderedDictionary<string, FileNode> members = [];
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var line = parser.Current!.Start.Line;
            if (!parser.TryConsume<Scalar>(out var key) || !KeyPattern().IsMatch(key.Value))
            {
                throw new ApplyException(
                    line, key?.Value == "<<" ? "merge keys (<<) are not supported" : "expected a name, followed by a colon and a space");
            }

            if (members.TryGetValue(key.Value, out var first))
            {
                throw new ApplyException(line, $"{key.Value} is already given in line {first.Line}");
            }

            members.Add(key.Value, ReadValue(parser, new FileNode(key.Value, line), anchors, depth));
        }

        return [.. members.Values];
    }

    [GeneratedRegex(@"^[\w./-]{1,200}\z")]
    private static partial Regex KeyPattern();
}
