using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Keys;

namespace MgrPlatform.Plugins.Rest;

// The commands that grant and revoke access.
public sealed partial class RestModule
{
    // A full API key acts with the manager's own cephx key, so only a caller with 'allow *' may grant or revoke access.
    private const string Admin = "*";

    private ApiKeyStore? _keys;
    private AuthSwitch? _auth;

    private AuthSwitch Auth => LazyInitializer.EnsureInitialized(ref _auth, () => new AuthSwitch(Host, () => EnableAuth));

    private ApiKeyStore Keys => _keys ??= new ApiKeyStore(Host.Store, Host.Time);

    /// <summary>Switches the need for a key on or off.</summary>
    [ModuleCommand("enable_auth", Permission = Admin, Description = "Enable or disable API key authentication")]
    public async Task<CommandReply> EnableAuthAsync(
        [Argument(Choices = "true|false", Description = "Whether requests need an API key")] bool val, CancellationToken cancellationToken)
    {
        await Auth.SetAsync(val, cancellationToken);
        await ConfigChangedAsync(cancellationToken);
        return CommandReply.Success(
            "", val ? "authentication enabled" : "authentication disabled: anyone who can reach the port has full access");
    }

    /// <summary>Creates a key and shows it, once.</summary>
    [ModuleCommand("auth_key_create", Permission = Admin, Description = "Create an API key and print it once")]
    public async Task<string> CreateKeyAsync(
        [Argument(Description = "The key's name, which clients send as the user name", Example = "grafana")] string keyName,
        CancellationToken cancellationToken,
        [Argument(Description = "Allow only requests that change nothing", Example = "true")] bool readOnly = false,
        [Argument(Description = "Allow only the routes of this module", Example = "quotas")] string? module = null,
        [Argument(Description = "With --module or --admin-of: allow only the routes below this path, such as /teams/red")]
        string? pathPrefix = null,
        [Argument(Description = "How long the key is valid", Example = "90d")] string? expires = null,
        [Argument(Description = "The caller that modules see, which several keys can share; by default the key's name", Example = "ops")]
        string? identity = null,
        [Argument(Description = "Allow only the routes of this module, including those for administrators", Example = "quotas")]
        string? adminOf = null)
    {
        var scope = KeyScope.FromArguments(module, adminOf, pathPrefix, readOnly);
        var grant = new KeyGrant(
            identity ?? keyName, readOnly, scope, expires is null ? null : Host.Time.GetUtcNow() + KeyGrant.ParseDuration(expires));
        if (scope is not null)
        {
            await scope.RequireModuleAsync(new ClusterView(Host), cancellationToken);
        }

        return await Keys.CreateAsync(keyName, grant, cancellationToken);
    }

    /// <summary>Deletes a key.</summary>
    [ModuleCommand("auth_key_delete", Permission = Admin, Description = "Delete an API key")]
    public async Task<CommandReply> DeleteKeyAsync(
        [Argument(Description = "The key's name", Example = "grafana")] string keyName, CancellationToken cancellationToken)
    {
        var existed = await Keys.DeleteAsync(keyName, cancellationToken);
        _events.CloseRevoked();
        return CommandReply.Success("", existed ? $"deleted key '{keyName}'" : $"key '{keyName}' does not exist");
    }

    /// <summary>Lists the keys, without their hashes.</summary>
    [ModuleCommand("auth_key_list", Description = "List the API keys with their identities and restrictions")]
    public JsonObject ListKeys() => new(Keys.Names().Select(name => KeyValuePair.Create<string, JsonNode?>(name, Keys.Describe(name))));
}
