using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Collects an IAsyncEnumerable into a JSON array, because a reply is one message.</summary>
internal static class AsyncSequence
{
    /// <returns>Null if the type is no asynchronous sequence.</returns>
    public static Type? ItemTypeOf(Type type) => type.IsAssignableTo(typeof(IEnumerable)) ? null : type.GetInterfaces().Prepend(type)
        .FirstOrDefault(static one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>))
        ?.GenericTypeArguments[0];

    public static Task<JsonNode?> CollectAsync(object sequence, Type itemType, ModuleHost host, CancellationToken cancellationToken) =>
        (Task<JsonNode?>)typeof(AsyncSequence).GetMethod(nameof(CollectItemsAsync), BindingFlags.NonPublic | BindingFlags.Static)!
            .MakeGenericMethod(itemType).Invoke(null, [sequence, host, cancellationToken])!;

    private static async Task<JsonNode?> CollectItemsAsync<T>(
        IAsyncEnumerable<T> sequence, ModuleHost host, CancellationToken cancellationToken)
    {
        using var buffer = new ReplyBuffer(host.ReplyLimit);
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = WriteContract.Options.Encoder }))
        {
            writer.WriteStartArray();
            await foreach (var item in sequence.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                cancellationToken.ThrowIfCancellationRequested();
                JsonSerializer.Serialize<object?>(writer, item, WriteContract.Options);
            }

            writer.WriteEndArray();
        }

        return JsonNode.Parse(buffer.GetBuffer().AsSpan(0, (int)buffer.Length));
    }
}
