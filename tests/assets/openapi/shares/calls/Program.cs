// The argument is the module's language. Only C# sends infinity as a string, and has an integer type above 63 bits.
var isDotnet = args[0] == "dotnet";
var limit = isDotnet ? ulong.MaxValue : (1UL << 53) - 1;

await NSwagCalls.RunAsync(isDotnet ? double.PositiveInfinity : null, limit);
Console.WriteLine("NSwag: all values are right");
await KiotaCalls.RunAsync(limit);
Console.WriteLine("Kiota: all values are right");
