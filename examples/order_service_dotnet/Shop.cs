using Microsoft.Data.Sqlite;

namespace OrderService;

/// <summary>The database. It trusts the lock: the new stock is written without a condition, so two sales at the same time
/// sell one item twice. A real shop also has the condition (docs/use/order-service.md).</summary>
public sealed class Shop(string file)
{
    private readonly string connection = new SqliteConnectionStringBuilder { DataSource = file, DefaultTimeout = 30 }.ToString();

    public async Task<long> StockAsync(string product)
    {
        await using var database = await this.OpenAsync();
        return await NumberAsync(database, "SELECT stock FROM products WHERE name = $1", product);
    }

    public async Task<long> OrdersAsync(string product)
    {
        await using var database = await this.OpenAsync();
        return await NumberAsync(database, "SELECT COUNT(*) FROM orders WHERE product = $1", product);
    }

    /// <summary>Creates the order and writes the stock that is left, in one transaction.</summary>
    public async Task<long> SellAsync(string product, long left)
    {
        await using var database = await this.OpenAsync();
        await using var transaction = await database.BeginTransactionAsync();
        var order = await NumberAsync(database, "INSERT INTO orders (product) VALUES ($1) RETURNING id", product);
        await NumberAsync(database, "UPDATE products SET stock = $2 WHERE name = $1 RETURNING stock", product, left);
        await transaction.CommitAsync();
        return order;
    }

    private async Task<SqliteConnection> OpenAsync()
    {
        var opened = new SqliteConnection(this.connection);
        await opened.OpenAsync();
        return opened;
    }

    private static async Task<long> NumberAsync(SqliteConnection database, string sql, params object[] values)
    {
        await using var command = database.CreateCommand();
        command.CommandText = sql;
        for (var i = 0; i < values.Length; ++i)
        {
            command.Parameters.AddWithValue($"${i + 1}", values[i]);
        }
        return (long)(await command.ExecuteScalarAsync() ?? throw new InvalidOperationException($"no row: {sql}"));
    }
}
