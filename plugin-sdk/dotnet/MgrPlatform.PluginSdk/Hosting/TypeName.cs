namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Names a type in a message as its author wrote it, such as <c>DateTime?</c> or <c>List&lt;decimal&gt;</c>.</summary>
internal static class TypeName
{
    public static string Of(Type type) => type switch
    {
        _ when Nullable.GetUnderlyingType(type) is { } value => $"{Of(value)}?",
        { IsArray: true } => $"{Of(type.GetElementType()!)}[]",
        { IsGenericType: true } => $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(Of))}>",
        { Namespace: "System", Name: "Boolean" } => "bool",
        { Namespace: "System", Name: "Single" } => "float",
        { Namespace: "System", Name: "Int16" } => "short",
        { Namespace: "System", Name: "Int32" } => "int",
        { Namespace: "System", Name: "Int64" } => "long",
        { Namespace: "System", Name: "UInt16" } => "ushort",
        { Namespace: "System", Name: "UInt32" } => "uint",
        { Namespace: "System", Name: "UInt64" } => "ulong",
        { Namespace: "System", Name: "Byte" or "SByte" or "Char" or "Decimal" or "Double" or "Object" or "String" } =>
            type.Name.ToLowerInvariant(),
        _ => type.Name,
    };
}
