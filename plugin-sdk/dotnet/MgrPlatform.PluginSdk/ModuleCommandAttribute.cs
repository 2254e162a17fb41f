namespace MgrPlatform.PluginSdk;

/// <summary>
/// Makes a method a command. Its parameters become the command's arguments, and its result becomes the reply. A parameter with a default
/// or a nullable type is optional. The SDK supplies a <see cref="CancellationToken"/> and a <see cref="CommandContext"/>.
/// <para>Argument types:</para>
/// <list type="bullet">
/// <item><c>string</c> is <c>CephString</c>, and <c>bool</c> is <c>CephBool</c>.</item>
/// <item><c>int</c>, <c>long</c>, <c>uint</c> and <c>ulong</c> are <c>CephInt</c>.</item>
/// <item><c>double</c> and <c>float</c> are <c>CephFloat</c>.</item>
/// <item>An enum is <c>CephChoices</c>, with the members' names in snake_case.</item>
/// <item><c>Guid</c> is <c>CephUUID</c>, and <c>IPAddress</c> is <c>CephIPAddr</c>.</item>
/// <item>An array or <c>IReadOnlyList</c> takes several values (<c>n=N</c>).</item>
/// </list>
/// <para>Return types:</para>
/// <list type="bullet">
/// <item>A <c>string</c> is printed unchanged.</item>
/// <item>A <see cref="ResultTable"/> or <see cref="ResultTables"/> is printed in the requested format.</item>
/// <item>A <see cref="CommandReply"/> sets the code, stdout and stderr.</item>
/// <item><c>JsonNode</c>, <c>JsonElement</c> and <c>Action&lt;Utf8JsonWriter&gt;</c> give JSON, or YAML for <c>-f yaml</c>.</item>
/// <item>Any other object gives its public properties with snake_case names, as JSON or YAML.</item>
/// <item><c>void</c> and <c>Task</c> give success with no output.</item>
/// </list>
/// </summary>
/// <param name="prefix">The command's prefix, such as <c>fs status</c>.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ModuleCommandAttribute(string prefix) : Attribute
{
    /// <summary>The command's prefix, such as <c>fs status</c>.</summary>
    public string Prefix { get; } = prefix;

    /// <summary>What the caller needs: <c>r</c>, <c>w</c>, <c>rw</c>, or <c>*</c> for <c>allow *</c>.</summary>
    public string Permission { get; init; } = "rw";

    /// <summary>The command's help, one sentence.</summary>
    public string Description { get; init; } = "";

    /// <summary>Ceph's CLI repeats the command automatically.</summary>
    public bool Poll { get; init; }
}
