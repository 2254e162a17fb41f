using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk;

/// <summary>
/// The module's key-value store, which survives restarts and failovers. Reads are local, and writes wait until they are durable.
/// <para>The JSON methods convert these types:</para>
/// <list type="bullet">
/// <item>Strings, numbers, <c>bool</c>, enums, <c>DateTimeOffset</c>, <c>TimeSpan</c> (in seconds), <c>Guid</c> and
/// <c>IPAddress</c>.</item>
/// <item>Records and classes, by their public properties. Names are snake_case unless a property has <c>[JsonPropertyName]</c>, and
/// <c>[JsonIgnore]</c> omits one. Fields are not converted.</item>
/// <item>Arrays, lists, sets, queues and dictionaries, but not stacks or immutable collections.</item>
/// </list>
/// <para>Unknown members are ignored. A constructor parameter that is neither nullable nor has a default must be present, so give a
/// default to each one that you add in a later version.</para>
/// </summary>
public sealed class ModuleStore
{
    private readonly IStoreData _data;
    private readonly StoredJson _json;

    internal ModuleStore(IStoreData data, StoredJson json)
    {
        _data = data;
        _json = json;
    }

    /// <summary>All pairs as they are now; the value does not change later.</summary>
    public IReadOnlyDictionary<string, string> All => _data.WithPrefix("");

    /// <summary>A key's value, or null when there is none.</summary>
    /// <param name="key">The key, without the module's name.</param>
    /// <returns>The value, or null.</returns>
    public string? Get(string key) => _data.Get(key);

    /// <summary>Reads a value that <see cref="SetJsonAsync"/> stored.</summary>
    /// <typeparam name="T">A simple type, record or class, or an array, list, set or dictionary of these.</typeparam>
    /// <param name="key">The key, without the module's name.</param>
    /// <returns>A new object, or the default of <typeparamref name="T"/> if the key does not exist.</returns>
    /// <exception cref="JsonException">The stored text is not JSON or does not fit the type.</exception>
    public T? GetJson<T>(string key)
    {
        try
        {
            return Get(key) is { } json ? _json.Read<T>(json) : default;
        }
        catch (JsonException error)
        {
            throw new JsonException($"cannot read the stored key '{key}': {error.Message}", error);
        }
    }

    /// <summary>Stores a value as JSON, with its public properties under snake_case names.</summary>
    /// <param name="key">The key, without the module's name.</param>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when it is durable; a read sees it from then on.</returns>
    public Task SetJsonAsync(string key, object? value, CancellationToken cancellationToken) =>
        _data.WriteAsync(key, ResultText.Format(_json.Write(value), "json"), cancellationToken);

    /// <summary>All pairs whose keys begin with a prefix.</summary>
    /// <param name="prefix">The prefix.</param>
    /// <returns>The pairs, with their full keys.</returns>
    public IReadOnlyDictionary<string, string> WithPrefix(string prefix) => _data.WithPrefix(prefix);

    /// <summary>Stores a pair.</summary>
    /// <param name="key">The key, without the module's name.</param>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when it is durable; a read sees it from then on.</returns>
    public Task SetAsync(string key, string value, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(value);
        return _data.WriteAsync(key, value, cancellationToken);
    }

    /// <summary>Removes a key; it need not be there.</summary>
    /// <param name="key">The key, without the module's name.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when it is durable; a read sees it from then on.</returns>
    public Task RemoveAsync(string key, CancellationToken cancellationToken) => _data.WriteAsync(key, null, cancellationToken);

    /// <summary>Calls a function once as a transaction. A module's transactions run one at a time, and cannot be nested.</summary>
    /// <typeparam name="T">The type of the function's result.</typeparam>
    /// <param name="work">Gets a store that reads its own writes, and that is valid until the function ends. Those writes are stored
    /// together or not at all, and none is stored if the function throws, or returns while a task that has the store is pending. A
    /// write to <c>Host.Store</c> is not one of them.</param>
    /// <param name="cancellationToken">Aborts the transaction. Once the commit has begun, it only ends the wait.</param>
    /// <returns>The function's result, when its writes are durable.</returns>
    public Task<T> TransactAsync<T>(Func<ModuleStore, Task<T>> work, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(work);
        return _data.TransactAsync(data => work(new ModuleStore(data, _json)), cancellationToken);
    }

    /// <summary>Calls a function without a result once as a transaction.</summary>
    /// <param name="work">Gets the transaction's store.</param>
    /// <param name="cancellationToken">Aborts the transaction. Once the commit has begun, it only ends the wait.</param>
    /// <returns>A task that completes when the function's writes are durable.</returns>
    public Task TransactAsync(Func<ModuleStore, Task> work, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(work);
        return TransactAsync<bool>(
            async store =>
            {
                await work(store).ConfigureAwait(false);
                return true;
            },
            cancellationToken);
    }
}
