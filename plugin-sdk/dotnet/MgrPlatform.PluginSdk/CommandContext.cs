using System.Text;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk;

/// <summary>The command that is being handled, with its input and its caller. A command method can take it as a parameter.</summary>
public sealed class CommandContext
{
    private readonly ModuleHost _host;

    internal CommandContext(ModuleHost host, JsonObject command, ReadOnlyMemory<byte> input, long session, TimeSpan? timeLeft)
    {
        _host = host;
        Command = command;
        Input = input;
        Session = session;
        TimeLeft = timeLeft;
        Prefix = Text("prefix");
        Format = Text("format");
    }

    /// <summary>The command's prefix, such as <c>fs status</c>.</summary>
    public string Prefix { get; }

    /// <summary>The format that the caller asked for (<c>json</c>, <c>json-pretty</c>, <c>yaml</c>), or empty: plain text.</summary>
    public string Format { get; }

    /// <summary>True if the caller requested JSON or YAML.</summary>
    public bool WantsData => Format is not ("" or "plain");

    /// <summary>The whole command as Ceph's clients send it: prefix, arguments and format.</summary>
    public JsonObject Command { get; }

    /// <summary>What the caller passed with <c>-i FILE</c>.</summary>
    public ReadOnlyMemory<byte> Input { get; }

    /// <summary><see cref="Input"/> read as UTF-8.</summary>
    public string InputText => Encoding.UTF8.GetString(Input.Span);

    /// <summary>
    /// Who sent the command: the identity of an API key if it came through the REST API or the console, and otherwise a name such as
    /// <c>client.admin</c>.
    /// </summary>
    public string Caller { get; internal init; } = "";

    /// <summary>A number that identifies the caller.</summary>
    public long Session { get; }

    /// <summary>The command's remaining timeout when it arrived, if it has one.</summary>
    public TimeSpan? TimeLeft { get; }

    /// <summary>Asks whether the caller's capabilities allow the command on these arguments.</summary>
    /// <param name="arguments">Names and values: <c>pool</c>, <c>x</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>True when it is allowed.</returns>
    public ValueTask<bool> IsAuthorizedAsync(IReadOnlyDictionary<string, string> arguments, CancellationToken cancellationToken) =>
        _host.IsAuthorizedAsync(Session, arguments, cancellationToken);

    private string Text(string name) => Command[name] is JsonValue value && value.TryGetValue<string>(out var text) ? text : "";
}
