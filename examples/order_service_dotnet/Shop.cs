using Microsoft.Data.Sqlite;

namespace OrderService;

/// <summary>The database. Each product remembers the largest fencing token, and refuses smaller ones. Without a token it
/// trusts the lock, so two sales at the same time sell one item twice. A real shop also has a condition on the stock
/// (docs/use/order-service.md).</summary>
public sealed class Shop(string file)
{
    private const string Fenced = "fence = COALESCE($2, fence) WHERE name = $1 AND ($2 IS NULL OR fence <= $2) RETURNING stock";

    private readonly string connection = new SqliteConnectionStringBuilder { DataSource = file, DefaultTimeout = 30 }.ToString();

    public async Task<long> StockAsync(string product)
    {
        await using var database = await this.OpenAsync();
        return await NumberAsync(database, "SELECT stock FROM products WHERE name = $1", product) ?? throw Unknown(product);
    }

    public async Task<long> OrdersAsync(string product)
    {
        await using var database = await this.OpenAsync();
        return await NumberAsync(database, "SELECT COUNT(*) FROM orders WHERE product = $1", product) ?? 0;
    }

    /// <summary>The order that this request has already placed, if any.</summary>
    public async Task<long?> EarlierOrderAsync(string product, string request)
    {
        await using var database = await this.OpenAsync();
        return await NumberAsync(database, "SELECT id FROM orders WHERE product = $1 AND request = $2", product, request);
    }

    /// <summary>Reads the stock and stores the token, so that no earlier holder can write after this read. Returns null if a
    /// later holder was here.</summary>
    public async Task<long?> ClaimAsync(string product, long? token, CancellationToken cancel)
    {
        await using var database = await this.OpenAsync();
        cancel.ThrowIfCancellationRequested();
        var stock = await NumberAsync(database, $"UPDATE products SET {Fenced}", product, token);
        if (stock is null)
        {
            await this.StockAsync(product); // throws if there is no such product
        }
        return stock;
    }

    /// <summary>Writes the stock that is left and creates the order, in one transaction. Returns the order, or null if a later
    /// holder was here. A unique key lets each request place one order, even if two holders work on it at once.</summary>
    public async Task<long?> SellAsync(string product, string? request, long left, long? token, CancellationToken cancel)
    {
        await using var database = await this.OpenAsync();
        await using var transaction = await database.BeginTransactionAsync(cancel);
        if (await NumberAsync(database, $"UPDATE products SET stock = $3, {Fenced}", product, token, left) is null)
        {
            return null;
        }
        const string Insert = "INSERT INTO orders (product, request) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id";
        if (await NumberAsync(database, Insert, product, request) is not { } order)
        {
            return null;
        }
        await transaction.CommitAsync(cancel);
        return order;
    }

    private static KeyNotFoundException Unknown(string product) => new($"no such product: {product}");

    private async Task<SqliteConnection> OpenAsync()
    {
        var opened = new SqliteConnection(this.connection);
        await opened.OpenAsync();
        return opened;
    }

    private static async Task<long?> NumberAsync(SqliteConnection database, string sql, params object?[] values)
    {
        await using var command = database.CreateCommand();
        command.CommandText = sql;
        for (var i = 0; i < values.Length; ++i)
        {
            command.Parameters.AddWithValue($"${i + 1}", values[i] ?? DBNull.Value);
        }
        return (long?)await command.ExecuteScalarAsync();
    }
}
